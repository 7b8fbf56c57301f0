const a b
