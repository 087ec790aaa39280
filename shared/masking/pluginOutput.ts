/** Hides likely credentials in a credential plugin's output. */

export const hiddenCredential = "[hidden]";
/** A shorter value, such as "true", would also hide ordinary words. */
const minCredentialLength = 8;

const namedCredential =
  /(\bbearer\s+|\bauthorization["']?:\s*["']?basic\s+|(?:token|secret|password|assertion|(?:api|access)[_-]?key)["']?\s*[:=]\s*["']?)[^\s"']+/gi;
const namedCode = /(\bcode["']?\s*[:=]\s*["']?)([^\s"']+)/gi;
/** After "code: ", a word or a status number is the reason of the failure. */
const wordOrStatus = /^(?:[A-Z]?[a-z]{1,15}|\d{1,3})[.,:]?$/;
const longWord = /[A-Za-z0-9+=_-][A-Za-z0-9+=_.-]{39,}/g;

export function hideCredentials(text: string, credentials: readonly string[]): string {
  return credentials
    .filter(({ length }) => length >= minCredentialLength)
    .reduce((result, credential) => result.replaceAll(credential, hiddenCredential), text);
}

/** For a failure, which may be saved in a report: hides what follows a name such as `token`, and long words. */
export function redactCredentials(line: string): string {
  return line
    .replace(namedCredential, "$1[hidden]")
    .replace(namedCode, (match, name: string, value: string) =>
      name.endsWith(": ") && wordOrStatus.test(value) ? match : name + hiddenCredential,
    )
    .replace(longWord, "[hidden]");
}

/** For a sign-in message to the user: keeps the code to enter, and the long parameters of an address. */
export function redactSignInLine(line: string): string {
  return line
    .replace(/(https?:\/\/)[^\s/@]{1,500}@/g, "$1[hidden]@")
    .replace(/([?&#][\w-]{0,30}(?:token|secret|password|assertion|(?:api|access)[_-]?key))=[^\s&"']+/gi, "$1=[hidden]")
    .replace(/([?&#]code)=[^\s&"']{20,}/g, "$1=[hidden]")
    .replace(/(?<![\w-])eyJ[\w-]{8,}\.[\w.-]+/g, "[hidden]")
    .split(/(?<=^|[\s(<])(https?:\/\/[^\s"']+)/)
    .map((part, index) =>
      index % 2 === 1 ? part : part.replace(namedCredential, "$1[hidden]").replace(longWord, "[hidden]"),
    )
    .join("");
}
