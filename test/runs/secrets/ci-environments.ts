/** The variables of twenty CI jobs. All values are made up. Each job has `DEPLOY_TOKEN`, which is a secret. */
const SHA = '9fceb02d0ae598e95dc970b74767f19372d61af8'
const UUID = '3f2b8c1e-7a4d-4e9b-b6c5-0d1e2f3a4b5c'
export const DEPLOY_TOKEN = 'dpl_Tn5Xe8Qa2Wz7Rk4Ym1Bv6Hs'

/** The requests of a test that reads none of the variables. They share words with them, as in a real project. */
export const REQUESTS = [
  { f: 'uploadToS3Bucket', bucket: 'acme-shop', by: 'user_id', sort: 'createdAt', size: 123456789 },
  {
    f: 'refreshOAuth2Token',
    token: 'expiredToken',
    authorization: 'Bearer testUser1Token',
    scope: 'orders:v2',
  },
  { f: 'login', user: 'ada', password: 'test-password', secret: 'ci-secret', nonce: '0123456789abcdef' },
  { f: 'publish', topic: 'orders.created', suite: 'unit-tests', project: 'acme_shop', plan: 'SHOP-CORE' },
  {
    f: 'deploy',
    commit: SHA,
    id: UUID,
    branch: 'fix/parseISO8601Date',
    region: 'eu-west-1',
    n: [48, 49, 50],
  },
]

const JOBS: Record<string, Record<string, string>> = {
  'GitHub Actions': {
    GITHUB_SHA: SHA,
    GITHUB_HEAD_REF: 'fix/parseISO8601Date',
    GITHUB_WORKFLOW_REF: 'acme/shop/.github/workflows/ci.yml@refs/pull/412/merge',
    GITHUB_TOKEN: 'ghs_u8Jd2Kq9Lm4Np7Rs1Tv5Wx3Yz6Ab0Cd8Ef2G',
    RUNNER_TRACKING_ID: `github_${UUID}`,
  },
  'GitHub Actions, pull request': {
    PR_TITLE: 'Reject token=expiredToken in refreshOAuth2Token',
    PR_BODY: 'Send `Authorization: Bearer testUser1Token`.\n\npassword: test-password\n',
    CACHE_KEY: `Linux-node-20-${SHA}`,
    ACTIONS_ID_TOKEN_REQUEST_URL: `https://pipelines.actions.test/Zk8Qw3Er7Ty1Ui5Op9As2Df/${UUID}?api-version=2.0`,
  },
  GitLab: {
    CI_COMMIT_MESSAGE: 'Retry uploadToS3Bucket after a timeout\n\nCloses #123456789',
    CI_COMMIT_SHA: SHA,
    CI_JOB_TOKEN: 'glcbt-64_Hs7Kd2Lq9Xw4Zr1Vn8Mb',
    CI_REPOSITORY_URL: 'https://gitlab-ci-token:glcbt-64_Hs7Kd2Lq9Xw4Zr1Vn8Mb@gitlab.test/acme/acme-shop.git',
    CI_REGISTRY_USER: 'gitlab-ci-token',
  },
  'GitLab, merge request': {
    CI_MERGE_REQUEST_TITLE: 'Draft: accept Bearer testUser1Token',
    CI_MERGE_REQUEST_DESCRIPTION: 'token=expiredToken',
    CI_MERGE_REQUEST_SOURCE_BRANCH_NAME: 'fix/parseISO8601Date',
    POSTGRES_PASSWORD: 'test-password',
    POSTGRES_HOST_AUTH_METHOD: 'trust',
  },
  Jenkins: {
    GIT_COMMIT: SHA,
    CHANGE_TITLE: 'SHOP-412 refreshOAuth2Token returns 401',
    JENKINS_SERVER_COOKIE: 'durable-5c1d9e7f3b2a48c6d0e4f8a1b7c3d5e9',
    BUILD_TAG: 'jenkins-acme-shop-PR-412-3',
    SONAR_PROJECT_KEY: 'acme_shop',
  },
  CircleCI: {
    CIRCLE_SHA1: SHA,
    CIRCLE_BRANCH: 'uploadToS3Bucket-retries',
    CIRCLE_WORKFLOW_ID: UUID,
    CIRCLE_OIDC_TOKEN: 'eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiJvcmcvYWNtZSJ9.Qm7Xw2Lk9Zr4Tn1Vb8Hs5',
    SSH_AUTH_SOCK: '/tmp/circleci-258937/ssh_auth_sock',
  },
  Buildkite: {
    BUILDKITE_MESSAGE: 'fix(auth): login --password test-password',
    BUILDKITE_STEP_KEY: 'unit-tests',
    BUILDKITE_GROUP_KEY: 'acme-shop',
    BUILDKITE_AGENT_ACCESS_TOKEN: 'bkaj_Rf4Gt8Hy2Ju6Ki0Lo3Pq7Ws',
    BUILDKITE_JOB_ID: UUID,
  },
  'Azure Pipelines': {
    BUILD_SOURCEVERSIONMESSAGE: 'Merged PR 412: secret=ci-secret for uploadToS3Bucket',
    BUILD_SOURCEVERSION: SHA,
    SYSTEM_ACCESSTOKEN: 'q3w7e1r5t9y2u6i0o4p8a3s7d1f5g9h2j6k0l4z8x3c7v1b5n9m2',
    VSTS_SECRET_VARIABLES: '["system.accessToken","deploy.token"]',
    SYSTEM_JOBID: UUID,
  },
  Vercel: {
    VERCEL_GIT_COMMIT_MESSAGE: 'chore: rename refreshOAuth2Token',
    VERCEL_GIT_COMMIT_REF: 'fix/parseISO8601Date',
    VERCEL_DEPLOYMENT_ID: 'dpl_7Gw5ZMBpQA8h9GF832KGp7nwbuh3',
    NEXT_PUBLIC_STORAGE_KEY: 'acme-shop',
    NEXTAUTH_SECRET: 'ci-secret',
  },
  Netlify: {
    COMMIT_REF: SHA,
    HEAD: 'fix/parseISO8601Date',
    DEPLOY_PRIME_URL: 'https://deploy-preview-412--acme-shop.netlify.test',
    SITE_ID: UUID,
    SECRETS_SCAN_OMIT_KEYS: 'SORT_KEY,createdAt',
  },
  'Travis CI': {
    TRAVIS_COMMIT_MESSAGE: 'Use Basic dXNlcjpwYXNz and Bearer testUser1Token in tests',
    TRAVIS_COMMIT_RANGE: `1a2b3c4d5e6f...${SHA}`,
    TRAVIS_SECURE_ENV_VARS: 'true',
    ENCRYPTION_KEY: '0123456789abcdef0123456789abcdef',
  },
  'Bitbucket Pipelines': {
    BITBUCKET_COMMIT: SHA,
    BITBUCKET_PROJECT_KEY: 'SHOP-CORE',
    BITBUCKET_PIPELINE_UUID: `{${UUID}}`,
    BITBUCKET_SSH_KEY_FILE: '/opt/atlassian/pipelines/agent/ssh/id_rsa',
    AES_KEY: '0123456789abcdef',
  },
  'AWS CodeBuild': {
    CODEBUILD_BUILD_ARN: `arn:aws:codebuild:eu-west-1:123456789012:build/acme-shop:${UUID}`,
    CODEBUILD_KMS_KEY_ID: 'arn:aws:kms:eu-west-1:123456789012:alias/aws/s3',
    CODEBUILD_WEBHOOK_HEAD_REF: 'refs/heads/fix/parseISO8601Date',
    CODEBUILD_WEBHOOK_PREV_COMMIT: SHA,
    AWS_CONTAINER_CREDENTIALS_RELATIVE_URI: `/v2/credentials/${UUID}`,
    PARTITION_KEY: 'user_id',
    SORT_KEY: 'createdAt',
  },
  'Google Cloud Build': {
    COMMIT_SHA: SHA,
    BUILD_ID: UUID,
    GOOGLE_APPLICATION_CREDENTIALS: '/workspace/key.json',
    ROUTING_KEY: 'orders.created',
    REDIS_KEY_PREFIX: 'orders:v2',
  },
  TeamCity: {
    BUILD_VCS_NUMBER: SHA,
    TEAMCITY_BUILDCONF_NAME: 'Test uploadToS3Bucket',
    TEAMCITY_BUILD_PROPERTIES_FILE: '/opt/agent/temp/teamcity.build123456789.properties',
    JAVA_OPTS: '-Xmx2g -Dcache.key=orders:v2',
  },
  Bamboo: {
    bamboo_planKey: 'SHOP-CORE',
    bamboo_buildResultKey: 'SHOP-CORE-JOB1-412',
    bamboo_planRepository_revision: SHA,
    bamboo_nexus_password: 'Zx8!Qw3#Er7v',
  },
  Drone: {
    DRONE_COMMIT_MESSAGE: 'Point tests at postgres://ada:test-password@localhost/acme_shop',
    DRONE_NETRC_USERNAME: 'Lp3Mn7Bv1Cx5Za9Sd2Fg6Hj0',
    DRONE_NETRC_PASSWORD: 'x-oauth-basic',
    DATABASE_URL: 'postgres://ada:test-password@db:5432/acme_shop',
  },
  AppVeyor: {
    APPVEYOR_REPO_COMMIT_MESSAGE: 'Handle api_key=testUser1Token',
    APPVEYOR_REPO_COMMIT_MESSAGE_EXTENDED: 'token: expiredToken',
    APPVEYOR_JOB_ID: 'k3v9x1q7w5m2n8b4',
    IDEMPOTENCY_KEY: UUID,
  },
  Semaphore: {
    SEMAPHORE_GIT_PR_NAME: 'Log in again if token=expiredToken',
    SEMAPHORE_GIT_SHA: SHA,
    SEMAPHORE_CACHE_PRIVATE_KEY_PATH: '/home/semaphore/.ssh/semaphore_cache_key',
    JWT_SECRET: 'ci-secret',
    SESSION_KEY: '00000000000000000000000000000000',
  },
  'Heroku CI': {
    HEROKU_TEST_RUN_ID: UUID,
    HEROKU_TEST_RUN_COMMIT_VERSION: SHA,
    DATABASE_URL: 'postgres://u7k2m9x4:p5d1f8a3c6e0b9d2f7a4c1e8b5@db.test:5432/d3n8q1',
    AUTH_SCOPE: 'orders:v2',
    S3_KEY: 'acme-shop',
    npm_lifecycle_script: 'vitest run -t uploadToS3Bucket',
  },
}

export const CI_ENVIRONMENTS = Object.entries(JOBS).map(
  ([name, variables]) => [name, { CI: 'true', DEPLOY_TOKEN, ...variables }] as const,
)
