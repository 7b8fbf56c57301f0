/**
 * The names of Node's modules that programs get unchanged. They were reviewed on Node 20.20, 22.22, 24.16 and 26.10. Names that are simulated or refused
 * are not listed. `test/hosting/node/exports.test.ts` shows what a new version has added.
 */

/** Modules that only compute. Programs also get the names that later versions add to them. */
export const WITHOUT_EFFECTS: ReadonlySet<string> = new Set(
  `assert assert/strict buffer console constants domain events path path/posix path/win32 punycode querystring readline readline/promises sea
  stream stream/consumers stream/promises stream/web string_decoder test/reporters url util/types _http_agent _http_client _http_common
  _http_incoming _http_outgoing _http_server _stream_duplex _stream_passthrough _stream_readable _stream_transform _stream_wrap
  _stream_writable`.split(/\s+/),
)

type Names = Readonly<Record<string, string>>

/** Functions and classes whose results depend only on their arguments, and tables of constants. */
const computing: Names = {
  async_hooks: 'AsyncResource asyncWrapProviders',
  crypto: `Certificate Cipher Cipheriv Decipher Decipheriv Hash Hmac Verify X509Certificate argon2Sync checkPrimeSync constants createCipher
    createCipheriv createDecipher createDecipheriv createHash createHmac createMac createPrivateKey createPublicKey createSecretKey createVerify
    fips getCipherInfo getCiphers getCurves getFips getHashes getMacs hash hkdfSync parsePKCS12 pbkdf2Sync privateDecrypt privateEncrypt
    publicDecrypt scryptSync timingSafeEqual`,
  fs: 'Dir Dirent Stats _toUnixTimestamp constants',
  'fs/promises': 'constants',
  http: 'METHODS STATUS_CODES validateHeaderName validateHeaderValue',
  http2: 'constants getDefaultSettings getPackedSettings getUnpackedSettings',
  module: 'SourceMap _nodeModulePaths builtinModules constants isBuiltin stripTypeScriptTypes wrap wrapper',
  net: 'BlockList SocketAddress _normalizeArgs isIP isIPv4 isIPv6',
  os: 'constants',
  perf_hooks: `Performance PerformanceEntry PerformanceMeasure PerformanceObserverEntryList PerformanceResourceTiming constants importHistogram`,
  process: 'assert nextTick ref unref',
  repl: 'Recoverable _builtinLibs builtinModules isValidSyntax writer',
  sqlite: 'Session StatementSync constants',
  tls: 'SecureContext checkServerIdentity convertALPNProtocols getCertificateCompressionAlgorithms getCiphers rootCertificates',
  util: `MIMEParams MIMEType TextDecoder TextEncoder _errnoException _exceptionWithHostPort _extend aborted callbackify
    convertProcessSignalToExitCode diff format formatWithOptions getSystemErrorMap getSystemErrorMessage getSystemErrorName inherits inspect
    isArray isBoolean isBuffer isDate isDeepStrictEqual isError isFunction isNull isNullOrUndefined isNumber isObject isPrimitive isRegExp
    isString isSymbol isUndefined markPromiseAsHandled parseEnv promisify stripVTControlCharacters toUSVString transferableAbortController
    transferableAbortSignal types`,
  v8: `DefaultDeserializer DefaultSerializer Deserializer Serializer deserialize isStringOneByteRepresentation serialize startupSnapshot`,
  vm: 'compileFunction constants isContext runInContext runInThisContext',
  worker_threads: 'MessagePort isMarkedAsUntransferable markAsUncloneable markAsUntransferable',
  zlib: `brotliCompressSync brotliDecompressSync codes constants crc32 deflateRawSync deflateSync getMaxZipContentSize gunzipSync gzipSync
    inflateRawSync inflateSync unzipSync zstdCompressSync zstdDecompressSync`,
}

/** Node's own code, whose effects all go through functions or methods that are simulated or refused. */
const onStandIns: Names = {
  async_hooks: 'AsyncLocalStorage executionAsyncResource',
  crypto: 'ECDH KeyObject createECDH getRandomValues subtle webcrypto',
  diagnostics_channel:
    'BoundedChannel Channel boundedChannel channel hasSubscribers subscribe tracingChannel unsubscribe',
  dns: 'promises',
  fs: 'Utf8Stream promises',
  http: `Agent ClientRequest IncomingMessage OutgoingMessage Server ServerResponse _connectionListener createServer get request`,
  http2: 'Http2ServerRequest Http2ServerResponse',
  https: 'Agent Server createServer get request',
  net: 'Server Socket Stream connect createConnection createServer',
  perf_hooks: 'createHistogram performance',
  process: 'finalization report',
  timers: 'promises',
  'timers/promises': 'scheduler',
  vm: 'Script createScript',
  worker_threads: 'locks',
  zlib: `BrotliCompress BrotliDecompress Deflate DeflateRaw Gunzip Gzip Inflate InflateRaw Unzip ZstdCompress ZstdDecompress brotliCompress
    brotliDecompress createBrotliCompress createBrotliDecompress createDeflate createDeflateRaw createGunzip createGzip createInflate
    createInflateRaw createUnzip createZstdCompress createZstdDecompress deflate deflateRaw gunzip gzip inflate inflateRaw unzip zstdCompress
    zstdDecompress`,
}

/** Each program has its own value: see `OwnGlobals` and `moduleClassFor`. */
const ofEachProgram: Names = {
  http: 'globalAgent',
  https: 'globalAgent',
  module: 'Module _cache _extensions _initPaths _load _preloadModules _resolveFilename createRequire',
  net: `getDefaultAutoSelectFamily getDefaultAutoSelectFamilyAttemptTimeout setDefaultAutoSelectFamily
    setDefaultAutoSelectFamilyAttemptTimeout`,
  process: 'getBuiltinModule',
}

/** Facts about the installed Node and the real files of the project. Packages choose their code by them. */
const ofInstallation: Names = {
  module:
    '_findPath _pathCache _readPackage _resolveLookupPaths _stat findPackageJSON findSourceMap getSourceMapsSupport globalPaths',
  // They are undefined on Linux, and simulated elsewhere.
  fs: 'lchmod lchmodSync',
  os: 'endianness',
  // Packages read constants and the sources of Node from `binding`.
  process:
    'allowedNodeEnvironmentFlags binding config debugPort features release sourceMapsEnabled version versions',
  util: 'getCallSite getCallSites',
  v8: 'cachedDataVersionTag',
}

/** Names without effect while there is no debugger and no other process. */
const idle: Names = {
  cluster: 'Worker _events disconnect settings workers',
  http: 'setMaxIdleHTTPParsers',
  inspector: 'DOMStorage Network NetworkResources console url',
  module: '_debug syncBuiltinESMExports',
  net: '_setSimultaneousAccepts',
  process: `_debugEnd _exiting _maxListeners _preload_modules _startProfilerIdleNotifier _stopProfilerIdleNotifier _tickCallback domain
    moduleLoadList`,
  trace_events: 'getEnabledCategories',
  util: 'debug debuglog',
}

/** The determinism guard reports the real work that these start. Packages use them for `instanceof`. */
const guarded: Names = { child_process: 'ChildProcess' }

/** Modules that have the names of another one. */
const ALIASES: Names = { sys: 'util', 'inspector/promises': 'inspector' }

/** Returns the names of a module with effects that programs get unchanged. */
export const reviewedOf = (module: string): ReadonlySet<string> =>
  new Set(
    [computing, onStandIns, ofEachProgram, ofInstallation, idle, guarded].flatMap(
      (group) => group[ALIASES[module] ?? module]?.split(/\s+/) ?? [],
    ),
  )
