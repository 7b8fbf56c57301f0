/** Formats an integer with thousands separators, such as `12,000`, in every locale. */
export const formatCount = (count: number): string => String(count).replace(/\B(?=(\d{3})+$)/g, ',')
