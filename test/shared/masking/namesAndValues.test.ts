/** Which values a name hides, in each place where a name can stand. */
import { describe, expect, test } from "vitest";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { fromPlainJson } from "../../../shared/fieldpath/value.ts";
import { maskLikelySecrets } from "../../../shared/masking/likelySecrets.ts";
import { replaceMaskTokens } from "../../../shared/masking/tokens.ts";

function hide(plain: unknown): unknown {
  const masked = maskLikelySecrets(fromPlainJson(plain), [], () => "");
  return JSON.parse(replaceMaskTokens(printJson(masked), () => "*"));
}

const words = (text: string) => text.trim().split(/\s+/);

const place = (name: string, value: string) => [
  { data: { [name]: value } },
  { env: [{ name, value }] },
  { args: [`--${name}=${value}`] },
  { args: [`--${name}`, value] },
  { script: `run --${name} ${value} --verbose` },
  { script: `export ${name}="${value}"\nrun\n` },
  { text: `a: b\nc:\n  ${name}: ${value} # set\n` },
  { text: `env:\n- name: ${name}\n  value: ${value}\n` },
  { text: `[main]\n${name} = ${value}\n` },
  { text: `${name} ${value};\n` },
  { text: `{"a":"b","${name}":"${value}","c":"d"}` },
  { text: `{\n  "${name}": "${value}",\n  "a": "b"\n}\n` },
  { text: `<a>\n  <${name}>${value}</${name}>\n</a>\n` },
];

const listShown = (name: string, values: string[]) =>
  values.flatMap((value) => place(name, value).filter((plain) => JSON.stringify(hide(plain)).includes(value)));

const passwordNames = words(`password PASSWORD DB_PASSWORD PGPASSWORD rootPassword passWord adminpassword db.password
  DB_PASS SMTP_PASS requirepass storepass passwd htpasswd MYSQL_PWD DB_PW rootpw passphrase keyPassphrase
  SONAR_WEB_SYSTEMPASSCODE PASSWORD2 DB_PASSWORD_1 password_b64 secret clientSecret JWT_SECRET OAUTH2_CLIENT_SECRET
  KEYCLOAK_ADMIN_PASSWORD VALKEY_PASSWORD jwtsecret`);

const credentialNames = words(`token TOKEN GITHUB_TOKEN accesstoken authToken TOKEN_GITHUB tokens api-token-2 key KEY
  apiKey apikey APIKey API_KEY API_KEYS API_KEY_STRIPE X-Api-Key SECRET_KEY SECRET_KEY_BASE secretaccesskey masterkey
  AWS_SECRET_ACCESS_KEY AWS_ACCESS_KEY_ID VAULT_SECRET_ID ENCRYPTION_KEY_OLD privateKey private_key_pem licenseKey
  LICENSE licence credentials GOOGLE_CREDENTIALS_JSON credential creds salt HASH_SALT SENTRY_DSN dsn auth REDIS_AUTH
  masterauth basicAuth BASIC_AUTH_USERS Authorization AUTH_CODE PASSWORD_ADMIN PASSWORD_USER DB_PASSWORD_PROD
  PASSWORD_HASH passwordhash SECRET_VALUE PROXY_PASS USE_PASSWORD secrets keystore keytab passkey JWT_PRIVATE`);

const relatedNames = words(`AUTH_HEADER AUTH_CLIENT OAUTH_CONSUMER TOKEN_PREFIX SECRET_URL PASSWORD_RESET_URL cert
  TLS_CERT certificate LICENSE_NUMBER ROUTING_KEY keydata PRIVATE_LINK authcookie`);

const accountNames = words(
  "auth.robot AUTH_ADMIN basicAuthAnn OAUTH_CONSUMER auth.ldap.bind keystore.web LICENSE_ACME",
);

const generated =
  words(`made-up-A-4711 hunter2 s3cr3t Passw0rd! P@ssword! 9f86d081884c7d659a2feaa0c55ad015 83749283749283
  xKfPqzLmWvBnRtYc qzjxkvbwpfmgtrhd c2VjcmV0LXZhbHVl 550e8400-e29b-41d4-a716-446655440000 /k3Jd9sLq0+Zx/8aPw
  mu_7Hq2LmZ9xKd4 admin:swordfish ABCD-1234-EFGH-5678 https://chat.example.com/hooks/T01/x7Kq9Zp2LmN4
  https://4f9a1c@errors.example.com/1 https://example.com/get?sig=x7Kq9Zp2`);

const chosen = words("swordfish changeme correct-horse-battery Admin123 4711 123456 73914500 my.long.phrase");

describe("a credential stays hidden", () => {
  test.each(passwordNames)("%s, whatever it looks like", (name) => {
    const settingLike = words("yes 12 1000 30d /run/word https://example.com/a");
    expect(listShown(name, [...generated, ...chosen, ...settingLike])).toEqual([]);
  });

  test.each(credentialNames)("%s", (name) => {
    expect(listShown(name, [...generated, ...chosen])).toEqual([]);
  });

  test.each(accountNames)("%s, also as a plain word", (name) => {
    const plainWords = words("swordfish Swordfish correct-horse-battery my.long.phrase p@ss 123456");
    expect(listShown(name, [...generated, ...plainWords])).toEqual([]);
  });

  test.each(relatedNames)("%s, if it looks like one", (name) => {
    expect(listShown(name, generated)).toEqual([]);
  });
});

test.each(
  words(`KEYCLOAK_LOGLEVEL=INFO KEYCLOAK_REALM=shop2024 KEYCLOAK_ADMIN=admin VALKEY_DB=cache CASSANDRA_KEYSPACE=orders
  AUTH_SERVICE_URL=http://auth-service:8081 AUTH_PROVIDER=ldap AUTH_ENABLED=yes auth=none GF_AUTH_ANONYMOUS_ORG_ROLE=Admin
  OAUTH_SCOPES=openid,profile,email OAUTH_CLIENT_ID=grafana OAUTH2_PROXY_UPSTREAM=http://127.0.0.1:8080 AUTHOR=ann
  AUTH_LDAP_GROUP=cn=admins,dc=example,dc=com authenticationStrategy=oauth2 AUTH_COOKIE_DOMAIN=.example.com
  MAX_TOKENS=1000 MAX_TOKENS=1250 TOKENS_PER_MINUTE=90000 TOKEN_EXPIRY=3600 TOKEN_EXPIRY=604800 TOKEN_LIFETIME=1h30m
  REFRESH_TOKEN=30d TOKEN_URL=https://login.example.com/oauth2/v2/token TOKEN_HEADER=X-Auth-Token TOKENIZER=bert-base
  TOKEN_AUDIENCE=api TOKEN_BUCKET_RATE=50 KEY_ALGORITHM=RS256 KEY_SIZE=4096 CACHE_KEY_PREFIX=shop: PARTITION_KEY=tenant
  TLS_KEY=/etc/tls/tls.key key=app.kubernetes.io/component SALT_ROUNDS=12 PASSWORD_MIN_LENGTH=12 ALLOW_EMPTY_PASSWORD=yes
  PASSWORD_ENCODER=bcrypt PASSWORD_HISTORY=5 SECRET_BACKEND=vault SECRETS=/run/secrets/more BYPASS_CACHE=images
  SSL_PASSTHROUGH=on proxy_pass=http://backend-blue:8080 fastcgi_pass=127.0.0.1:9000 CERT_RENEW_BEFORE=720h
  default-ssl-certificate=ingress/wildcard PRIVATE_NETWORK=10.0.0.0/8 LICENSE_SERVER=licenses.example.com:27000
  auth.type=ldap auth.database=orders auth.username=ann auth.roles=Editor auth.fallback=anonymous auth.admins=ann,bob
  UPSTREAM=auth.example.com:8443 CERT_NOT_AFTER=2051-09-27T00:00:00Z
  DSN=postgres://db:5432/shop CREDENTIALS_PROVIDER=environment DB_PASSWORD=\${db-password} DB_PASSWORD=$DB_ROOT_PASSWORD`),
)("the setting %s is shown", (setting) => {
  const [name = "", value = ""] = setting.split(/=(.*)/);
  for (const plain of place(name, value)) expect.soft(hide(plain)).toEqual(plain);
});

test.each([
  ["tokens:\n- made-up-1\n- swordfish\nlevel: info\n", "tokens:\n- *\n- *\nlevel: info\n"],
  ["- password: a\n  role: admin\n", "- password: *\n  role: admin\n"],
  ["auth:\n  enabled: false\n  role: Admin\n  robot: s3cr3t\n", "auth:\n  enabled: false\n  role: Admin\n  robot: *\n"],
  ["auth:\n  robot: swordfish\n  type: ldap\n", "auth:\n  robot: *\n  type: ldap\n"],
  [
    "auth:\n  guests:\n    org_role: Admin\n    ann: swordfish\n",
    "auth:\n  guests:\n    org_role: Admin\n    ann: *\n",
  ],
  ["auth:\n  users:\n    ann: swordfish\n", "auth:\n  users:\n    ann: *\n"],
  ["credentials:\n  robot: swordfish\n  ttl: 5m\n", "credentials:\n  robot: *\n  ttl: 5m\n"],
  ["tokens:\n  9f86d081884c7d65: admin\n", "tokens:\n  *\n"],
  ["password: |\n  swordfish\n  c2VjcmV0==\nport: 1\n", "password: |\n  *\n  *\nport: 1\n"],
  ["password: first\n  second\n", "password: *\n  *\n"],
  ['"tokens": [\n  "swordfish"\n],\n', '"tokens": [\n  *\n],\n'],
  ["credentials {\n  robot = swordfish\n}\n", "credentials {\n  robot = *\n}\n"],
  ["<password>\n  swordfish\n</password>\n", "<password>\n  *\n</password>\n"],
  ["mysql --password \\\n  swordfish\n", "mysql --password *\n  *\n"],
  ["args:\n- --password\n- swordfish\n- --verbose\n", "args:\n- --password\n- *\n- --verbose\n"],
  ["define('DB_PASSWORD', 'swordfish');", "define('DB_PASSWORD', '*');"],
  ['run(["--token", "swordfish"])', 'run(["--token", "*"])'],
  ['proxy_set_header Authorization "Basic swordfish";', 'proxy_set_header Authorization "*";'],
  ["proxy_set_header X-Api-Key made-up-4711;", "proxy_set_header X-Api-Key *"],
  ["header_up X-Up Bearer made-up-4711", "header_up X-Up Bearer *"],
  ["<name>store.password</name>\n<value>swordfish</value>", "<name>store.password</name>\n<value>*"],
  ["<name>a.key</name><type>text</type><value>swordfish</value>", "<name>a.key</name><type>text</type><value>*"],
  ['<property name="password" value="swordfish"/>', '<property name="password" value="*"/>'],
  ['{"token":"a\\"b","level":"info"}', '{"token":"*","level":"info"}'],
  ['PASSWORD="sword"fish run', "PASSWORD=*"],
  ['password: |\n  "sword" fish\n', "password: |\n  *\n"],
  ["- {name: API_KEY, value: swordfish}", "- {name: API_KEY, value: *"],
  ["- name: API_KEY\n  value: |\n    swordfish\n", "- name: API_KEY\n  value: |\n    *\n"],
  ["https://swordfish@git.example.com/web.git", "https://*@git.example.com/web.git"],
  ["https://mu_7Hq2LmZ9xKd4Aa1:x-oauth-basic@git.example.com", "https://*:*@git.example.com"],
  ["auth=none token=swordfish", "auth=none token=*"],
  ["a:\n  -----BEGIN KEY-----\n  abc: d\n  -----END KEY-----\n", "a:\n  *\n  *\n  -----END KEY-----\n"],
])("%j reads %j", (text, shown) => {
  expect(hide(text)).toBe(shown);
});

test.each([
  "ssh://git@git.example.com/web.git",
  "Basic authentication is off",
  "args:\n- --auth-anonymous\n- --verbose\n",
  "- name: API_KEY\n  valueFrom:\n    secretKeyRef:\n      name: web\n      key: api\n- name: LEVEL\n  value: info\n",
  "- key: HOME\n  value: /home/ann\n",
  "tolerations:\n- key: gpu\n  operator: Exists\n",
  'password: {{ env "DB_PASSWORD" | quote }}',
])("%j is shown", (text) => {
  expect(hide(text)).toBe(text);
});

test("a map of logins shows its settings, and hides the words under other keys", () => {
  const settings = { type: "ldap", anonymous: { enabled: true, org_role: "Viewer" } };
  const auth = { ...settings, robot: "swordfish", clients: [{ name: "web", key: "swordfish" }] };
  expect(hide({ auth })).toEqual({ auth: { ...settings, robot: "*", clients: [{ name: "web", key: "*" }] } });
});

test("a file with a secret's name shows its keys and its switches", () => {
  const data = { "secrets.ini": "[db]\nrobot = swordfish\nssl = on\n", "users.htpasswd": "ann:a\nbob:b\n" };
  expect(hide(data)).toEqual({ "secrets.ini": "[db]\nrobot = *\nssl = on\n", "users.htpasswd": "*" });
});

test("a uid in an address is a tenant only before the endpoint of a sign-in protocol", () => {
  const address = "https://id.example.com/3f2b8c1e-9a4d-4e7b-b1c2-5d6e7f8a9b0c";
  const data = { TOKEN_URL: `${address}/oauth2/v2.0/token`, HEALTHCHECK_TOKEN: `${address}/start` };
  expect(hide({ data })).toEqual({ data: { ...data, HEALTHCHECK_TOKEN: "*" } });
});
