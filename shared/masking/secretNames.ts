/**
 * The one judge of names: what a key, a variable or a flag says of its value. A name is read as whole words, of which
 * the last is its noun. `TOKEN_EXPIRY` is an expiry, and `KEYCLOAK_REALM` has no key.
 */

import { isBareFlag } from "../util/arguments.ts";

/**
 * What the names at and above a value say of it.
 *
 * - `password`: it is hidden, whatever it looks like.
 * - `credential`: it is hidden, unless it is a switch, an amount, a duration or an address.
 * - `login`: as a single value it is a credential, like `REDIS_AUTH`. As a map it groups settings, like `auth`.
 * - `account`: an unknown noun of a login, like `auth.robot`. It may say whose password this is, so a word is hidden.
 * - `related`: a setting about a secret, like `AUTH_PROVIDER`. It is hidden only if it looks like one.
 * - `user`: it says who logs in, like `SMTP_LOGIN`. It is hidden only if a password follows, as in `ann:word`.
 * - `identifier`: a digest, a version or a label, in which hexadecimal digits are no sign of a secret.
 * - `reference`: it names another object or an image.
 * - `opaque`: a schema or ciphertext.
 */
export type Secrecy =
  | "password"
  | "credential"
  | "login"
  | "account"
  | "related"
  | "user"
  | "identifier"
  | "reference"
  | "opaque"
  | "plain";

const fragmentPattern =
  /pass|pwd|pw(?![a-z\d-])|secret|token|credential|creds|key|cert|salt|auth|licen[cs]e|dsn|private|assertion|pin(?![a-z])/i;

const userNamePattern = /(?:user(?:s|name|info)?|logins?|(?<!service)accounts?|admin)$/i;

/** A quick test that spares most texts the reading of their words. */
export function mayHaveSecretName(text: string): boolean {
  return fragmentPattern.test(text) || /user|login|account|admin/i.test(text);
}

const toSet = (words: string): ReadonlySet<string> => new Set(words.split(/\s+/));

/** Words that only contain a secret's letters. */
const unrelatedWords = toSet(`keycloak valkey keydb keyspace keyspaces keyword keywords keyboard keystone monkey turkey
  hotkey bypass compass passive passthrough passenger passwordless author authors authentik authelia tokenizer
  secretary concert saltstack`);

/** Nouns whose value only says where a secret is, or of which type. */
const placeNouns = toSet("name file path dir image mode type method policy issuer host port seconds ttl");

/** Nouns that are a property of a secret. Any other may say whose it is, as in `PASSWORD_ADMIN`. */
const propertyNouns = toSet(`enabled enable disabled disable required optional verify validation check rotation
  expiry expiration expires expire lifetime lifespan validity duration timeout interval period age leeway delay
  ms millis sec secs minutes hours days length size bits count limit min max attempts retries rounds iterations cost
  url urls uri uris endpoint address addr hostname domain directory folder location filename namespace names username
  provider providers backend driver engine store storage source strategy scheme format encoding encoder algorithm alg
  version level loglevel class kind header prefix suffix separator field attribute claim audience scope scopes realm
  region alias label labels annotations selector usage usages pattern regex complexity`);

/** Words at the end of a name that leave the noun to the word before them. */
const formWords = toSet("yaml yml json toml ini conf cfg properties env txt xml pem b64 base64 hex");

/** After a word such as `auth`, these nouns hold the credential. */
const contentNouns = toSet("value data string code hash users accounts login logins basic bearer jwt psk community");

/** The settings of a login, also in the plural. After `password` or `key` they may say whose it is. */
const loginNouns = toSet(`user id role group org organization tenant email database db server service upstream
  network subnet registry repository method type mode host path domain header claim realm audience issuer`);

/** A name that starts with one of these is a question, as `ALLOW_EMPTY_PASSWORD` is. */
const questionWords = toSet("allow enable disable use skip require create generate rotate show hide has is no");

/** These keys select something, and open nothing. */
const lookupWords = toSet("topology partition sort label annotation cache routing index message time level public");

const countWords = toSet("max min num total per");

/** nginx passes a request on to an address. */
const upstreamWords = toSet("proxy fastcgi uwsgi scgi grpc memcached");

/** The words that count also where they are run together with others, as in `PGPASSWORD` and `apikey`. */
const runTogetherPattern =
  /(pass(?:words?|wd|phrases?|codes?)|pwd|secrets?|tokens?|credentials?|(?:pass|pw|keys?|salt|auth|dsn)$)/;

function splitWords(name: string): readonly string[] {
  return name
    .replace(/(?<=[Pp]ass)(?:Word|Wd|Phrase|Code)/g, (part) => part.toLowerCase())
    .replace(/(?<=[a-z])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z]{2})/g, " ")
    .toLowerCase()
    .split(/[^a-z\d]+/)
    .flatMap((word) => (formWords.has(word) ? word : word.split(/\d+/)))
    .flatMap((word) => (unrelatedWords.has(word) ? "other" : word.split(runTogetherPattern)))
    .filter((word) => word !== "");
}

function judgeWord(word: string, previous = ""): Secrecy {
  if (word === "pass" && upstreamWords.has(previous)) return "credential";
  if (word === "key" && lookupWords.has(previous)) return "related";
  if (/^(?:pass(?:words?|wd|phrases?|codes?)?|pwd?|secret|pin)$/.test(word)) return "password";
  if (/^(?:secrets|tokens?|credentials?|creds|keys?|salts?|dsn|assertion)$/.test(word)) return "credential";
  if (/^(?:auth|authorization|authentication|licen[cs]e|private|key(?:store|ring|tab|pair))$/.test(word))
    return "login";
  return fragmentPattern.test(word) ? "related" : "plain";
}

const referenceNamePattern =
  /^(?:apiVersion|kind|name|namespace|image|imagePullSecrets|secretName|existingSecret|tracking-id|topologyKey|caBundle|matchExpressions)$|(?:Ref|[Tt]olerations)$/;

/** `parent` is what the names further up say. */
export function judgeName(parent: Secrecy, fullName: string): Secrecy {
  if (parent === "user") return judgeName("plain", fullName);
  // The domain of a label or annotation names a tool, such as cert-manager.io.
  const name = fullName.includes("/") ? fullName.replace(/^[\w-]{1,63}\.[\w.-]{1,200}\//, "") : fullName;
  if (parent === "opaque" || /^(?:openAPIV3Schema|encryptedData|encryptedItems)$/.test(name)) return "opaque";
  if (referenceNamePattern.test(name) || (parent === "reference" && name === "key")) return "reference";
  if (suggestsSecret(parent) && name === "items") return "reference";
  const secrecy = suggestsSecret(parent) || fragmentPattern.test(name) ? judgeWords(parent, splitWords(name)) : parent;
  if (secrecy === "plain" && userNamePattern.test(name)) return "user";
  return secrecy === "plain" && namesIdentifier(name) ? "identifier" : secrecy;
}

const identifierNamePattern =
  /checksum|digest|hash|sha(?![a-z]{2})|md5|fingerprint|thumbprint|commit|revision|version|image|(?:tag|ref|rev|sum|uid|name|labels|annotations|selector|(?:container|machine|boot)id)$/i;

/** Whether a name says that its value identifies something, as a digest or a commit does. */
export function namesIdentifier(name: string): boolean {
  return identifierNamePattern.test(name);
}

function judgeWords(parent: Secrecy, words: readonly string[]): Secrecy {
  if (placeNouns.has(words.at(-1) ?? "")) return "plain";
  const nounIndex = words.findLastIndex((word) => !formWords.has(word));
  const noun = words[nounIndex] ?? "";
  const meanings = words.map((word, index) => judgeWord(word, words[index - 1]));
  const own = meanings[nounIndex] ?? "plain";
  const all = [...meanings, parent];
  if (!all.some(suggestsSecret)) return parent;
  if (own === "password") return noun !== "pass" && questionWords.has(words[0] ?? "") ? "credential" : own;
  if (own === "credential") return noun.endsWith("s") && words.some((word) => countWords.has(word)) ? "related" : own;
  if (own === "login") return own;
  // Any key of a map of secrets may name the owner of one.
  const isInSecrets = parent === "password" || parent === "credential";
  if (propertyNouns.has(noun) && (!isInSecrets || noun === "username")) return "related";
  if (all.includes("password") || all.includes("credential")) return "credential";
  if (contentNouns.has(noun)) return "credential";
  const isOfLogin = all.includes("login") || parent === "account";
  return isOfLogin && !loginNouns.has(noun.replace(/s$/, "")) ? "account" : "related";
}

export function suggestsSecret(secrecy: Secrecy): boolean {
  return secrecy !== "plain" && secrecy !== "identifier" && secrecy !== "reference" && secrecy !== "opaque";
}

/** Whether a name says that its value is the secret itself, and not a setting of one. */
export function namesSecret(secrecy: Secrecy): boolean {
  return secrecy === "password" || secrecy === "credential" || secrecy === "login";
}

/** Judges an entry of a map. `readText` gives the text of another entry of that map. */
export function judgeEntry(parent: Secrecy, key: string, readText: (key: string) => string | undefined): Secrecy {
  const secrecy = judgeName(parent, key === "value" ? (readText("name") ?? key) : key);
  if (key !== "key" || !namesSecret(secrecy)) return secrecy;
  // A pair, a volume's item, a selector's term and a reference to a Secret name the key that they select.
  const companions = ["value", "path", "operator", ...(namesSecret(parent) ? ["name"] : [])];
  return companions.some((companion) => readText(companion) !== undefined) ? "related" : secrecy;
}

/** Judges a list item by the one before it, which may be a flag such as `--password`. */
export function judgeItem(list: Secrecy, previousItem: unknown): Secrecy {
  const flag = isBareFlag(previousItem) ? judgeName("plain", String(previousItem)) : "plain";
  return namesSecret(flag) || (suggestsSecret(flag) && !suggestsSecret(list)) ? flag : list;
}
