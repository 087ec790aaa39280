/** The passwords that only a command or a login gives away, and what only looks like a credential. */
import { generateKeyPairSync } from "node:crypto";
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { printJson } from "../../../shared/fieldpath/json.ts";
import { fromPlainJson } from "../../../shared/fieldpath/value.ts";
import { maskLikelySecrets } from "../../../shared/masking/likelySecrets.ts";
import { replaceMaskTokens } from "../../../shared/masking/tokens.ts";
import { certificateFile } from "../../support/apiServer.ts";

function hide(plain: unknown): unknown {
  const masked = maskLikelySecrets(fromPlainJson(plain), [], () => "");
  return JSON.parse(replaceMaskTokens(printJson(masked), () => "*"));
}

const lines = (text: string): string[] => text.trim().split("\n");

/** The password stands for the star. */
const commands = lines(`
mysqldump -h db -u root -p* shop
/usr/bin/mariadb-admin ping -uroot -p*
mongodump --host db -p * --gzip
mongosh -u root -p *
redis-cli -h cache -a * ping
docker login registry.example.com -p * -u ann
helm registry login -u ann -p * registry.example.com
sqlcmd -S db -U sa -P * -b
mosquitto_pub -h bus -P * -t a
ldapsearch -x -D cn=admin -w * -b dc=example
cqlsh db -u ann -p *
some-client -u ann -p * run
some-client --username=ann -P *
zip -P * a.zip a
7z a -p* a.7z a
openssl enc -aes256 -k * -in a
curl -u deploy:* -T a https://files.example.com/
curl -fsSLu deploy:* https://files.example.com/
curl -udeploy:* https://files.example.com/
curl https://files.example.com/ -U ann@example.com:*
etcdctl -u root:* get a
http -a ann:* example.com
smbclient //files/a -U ann%* -c ls
lftp -u ann,* files
rabbitmqctl add_user ann *
mc alias set store https://store.example.com ann *
vault login *
sqlplus -s ledger/*
`);

test.each(commands)("%s", (command) => {
  const forms = (one: string): unknown[] => [
    `set -e\n${one}\necho done\n`,
    `cd /tmp && ${one} | tee log`,
    `sh -c "${one}"`,
    { command: ["sh", "-c", one] },
    { command: one.split(" ") },
    { command: one.split(" ").slice(0, 1), args: one.split(" ").slice(1) },
  ];
  const listForms = (one: string): unknown[] => [
    one.replaceAll(" -", " \\\n  -"),
    JSON.stringify(one.split(" ")),
    `command:\n${one
      .split(" ")
      .map((item) => `- ${item}\n`)
      .join("")}`,
  ];
  const allForms = / -[a-zA-Z]*[pPawkuU]/.test(command) ? [forms, listForms] : [forms];
  for (const place of allForms)
    for (const password of ["swordfish", "Dump1tAll", "p@ss:w0rd!", "a,b=c"])
      expect(hide(place(command.replace("*", password)))).toEqual(place(command));
});

test.each([
  ["mysql -p'*' shop", "two words; $x"],
  ['mysql -p"*" shop', "it's open"],
  ['sh -c "mysql -p\\"*\\" shop"', "two words"],
  ['mysql -e "a; b | c" -p* shop', "swordfish"],
  ["mysql -p*; echo done", "123456"],
  ["curl -u 'ann:*' example.com", "two words"],
  ['curl "https://example.com/?a=1&b=2" -u "ann:*"', "123456"],
  ["curl -u ann:'*' example.com", "two words"],
  ["redis-cli -a '*' ping", "two words"],
  ["echo * | docker login -u ann --password-stdin", "swordfish"],
  ["echo '*' | chpasswd", "ann:swordfish"],
  ["CREATE USER ann IDENTIFIED BY '*';", "swordfish"],
  ["jdbc:oracle:thin:ledger/*@db:1521/LEDGER", "Or4cleOwl"],
  ["jdbc:oracle:thin:ledger/*@LEDGER", '"p@ss/word"'],
  ["ledger/*@//db/LEDGER", "swordfish"],
  ["url = ledger/*@db.example.com:1521/LEDGER", "swordfish"],
  ["mailer:*", "Sm7pSparrow"],
])("%s hides %s", (text, password) => {
  expect(hide(text.replace("*", () => password))).toBe(text);
});

test.each([
  [{ args: ["-uroot", "-pDump1tAll"] }, { args: ["-uroot", "-p*"] }],
  [{ args: ["curl", "-u", "ann:two words;"] }, { args: ["curl", "-u", "ann:*"] }],
  [
    { image: "mysql:8", args: ["-pswordfish"] },
    { image: "mysql:8", args: ["-p*"] },
  ],
  [{ args: ["sshpass", "-p", "swordfish", "ssh"] }, { args: ["sshpass", "-p", "*", "ssh"] }],
  [{ args: ["htpasswd", "-bc", "users", "ann", "swordfish"] }, { args: ["htpasswd", "-bc", "users", "ann", "*"] }],
  [{ args: ["htpasswd", "-nbB", "ann", "swordfish"] }, { args: ["htpasswd", "-nbB", "ann", "*"] }],
  ["curl -u swordfish: example.com", "curl -u * example.com"],
  ["run --user ann:swordfish", "run --user *"],
  [{ SMTP_LOGIN: "mailer:swordfish" }, { SMTP_LOGIN: "*" }],
  [{ smtp: { users: ["ann@example.com:swordfish", "bob"] } }, { smtp: { users: ["*", "bob"] } }],
  ["host: mail\nlogin: mailer:swordfish\n", "host: mail\nlogin: *\n"],
  [{ ADMIN_PIN: 4711 }, { ADMIN_PIN: "*" }],
])("%j is hidden as %j", (plain, expected) => {
  expect(hide(plain)).toEqual(expected);
});

test.each(
  lines(`
mysql -h db -P 3306 -p$MYSQL_PWD shop
mysql -p"$PASSWORD" -e "select 1"
mysql -p$(cat /run/word) shop
mysql -p{{ .Values.word }}
mysql -p -h db
mongodump --gzip && mkdir -p backup
psql -U ann -p 5432 shop
docker run -u 1000:1000 -p 8080:80 -p8443:443/tcp web
find . -print0 -prune
redis-cli -u redis://cache:6379 ping
curl example.com -u "$USER:$PASSWORD"
curl -u ann example.com
uses: actions/checkout@v4
library/nginx@sha256:0123
ec2:DescribeIpv6Pools
web:v1.2-RC1
mailto:ann@example.com
user: system:serviceaccount:shop:web
--user=1000:1000
login: ann2024
admin: 127.0.0.1:9901
location /api { proxy_pass http://api-blue:8080; }
location / {proxy_pass http://$upstream$request_uri?a=1;proxy_buffering off;}
location ~ php { fastcgi_pass php:9000; include fastcgi_params; }
server { ssl_certificate_key /etc/tls/tls.key; listen 443; }
ProxyPass /api http://api-blue:8080/
TOKEN_URL=https://login.example.com/550e8400-e29b-41d4-a716-446655440000/oauth2/token
`),
)("%s is shown", (text) => {
  expect(hide(text)).toBe(text);
});

test("a proxy's address hides its login", () => {
  expect(hide("location / { proxy_pass http://ann:swordfish@api; }")).toBe(
    "location / { proxy_pass http://ann:*@api; }",
  );
});

const certificate = readFileSync(certificateFile, "utf8");
const { publicKey, privateKey } = generateKeyPairSync("ec", {
  namedCurve: "P-256",
  publicKeyEncoding: { type: "spki", format: "pem" },
  privateKeyEncoding: { type: "pkcs8", format: "pem" },
});
const toBase64 = (text: string): string => Buffer.from(text).toString("base64");

const places = (text: string): unknown[] => [
  ...["ca.crt", "cert", "publicKey", "SSH_KEY", "secret"].map((name) => ({ [name]: text })),
  `tls:\n  key: |\n${text.replace(/^/gm, "    ")}\n`,
  JSON.stringify({ key: text, level: "info" }),
];

test.each([
  ["a certificate", certificate],
  ["a bundle", certificate + certificate],
  ["a certificate with CRLF", certificate.replaceAll("\n", "\r\n")],
  ["a certificate in base64", toBase64(certificate)],
  ["a public key", publicKey],
  ["an SSH key", "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOq7Zk2xVw9pLm4Rt8Yb3Nc6Hd1Fg5Js0Ua7Xe2Wi9Qo ann@example.com"],
  ["an ARN", "arn:aws:secretsmanager:eu-west-1:123456789012:secret:prod/db-Xq7Lp2"],
  ["a key's ARN", "arn:aws:kms:eu-west-1:123456789012:key/mrk-1234abcd12ab34cd56ef1234567890ab"],
])("%s is no credential", (_, text) => {
  for (const plain of places(text)) expect.soft(hide(plain)).toEqual(plain);
});

const keyLines = privateKey.split("\n").slice(1, -2);

test.each([
  ["after a certificate", certificate + privateKey],
  ["before a certificate", privateKey + certificate],
  ["between certificates", certificate + privateKey + certificate],
  ["after a certificate without its end", certificate.replace(/-----END.*/, "") + privateKey + certificate],
  ["without its armor", certificate + keyLines.join("\n")],
  ["on one line with a certificate", (certificate + privateKey).replaceAll("\n", "")],
  ["in base64 with a certificate", toBase64(certificate + privateKey)],
])("a private key %s is hidden", (_, text) => {
  const shown = JSON.stringify(hide(places(text)));
  expect(shown).not.toContain(keyLines[1]?.slice(10, 40));
  expect(shown).not.toContain(toBase64(certificate + privateKey).slice(-120, -90));
});

test("a password beside a public form is hidden", () => {
  const arn = "arn:aws:iam::123456789012:role/web";
  expect(hide(`role=${arn},password=swordfish`)).toBe(`role=${arn},password=*`);
  expect(hide(`TOKENS=${arn},swordfish`)).toBe("TOKENS=*");
  expect(hide({ password: `${certificate}swordfish` })).toEqual({ password: "*" });
});
