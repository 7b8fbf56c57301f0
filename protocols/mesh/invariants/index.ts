export {
  certificatesAreSignedRightly,
  expiredCertificatesAreRefused,
  outagesStayUnnoticed,
} from './certificates.js'
export * from './control-plane.js'
export * from './proxies.js'
export * from './releases.js'
export * from './rollouts.js'
