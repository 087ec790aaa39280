/** Judges a value whose name suggests a secret: is it a setting all the same? In doubt, it is not. */

import { isPublicForm } from "./publicForms.ts";
import { namesSecret, type Secrecy, suggestsSecret } from "./secretNames.ts";

/** These are no secret under any name. */
const harmlessTexts: readonly string[] = ["", "true", "false", "null", '""', "''"];

/** A variable that a tool, a shell or the kubelet fills in. */
const variablePattern =
  /\$(?:__\w{1,9})?\{(?:env:)?[\w./-]{1,200}\}|\$\(\w{1,200}\)|\$[A-Z]{2,50}(?:_[A-Z\d]{1,50}){1,9}\b/g;

/** A template's action that has no text of its own, or what stands for a value that is hidden already. */
const placeholderPattern =
  /^(?:\{\{-?(?:[\w .|$()]|"[A-Z]{1,50}_[A-Z_]{1,100}"){1,200}-?\}\}|\((?:hidden|encrypted|changed)[\w, ]{0,40}\))?$/;

/** Whether a text is empty, a boolean, or only stands for another one. */
export function isHarmless(text: string): boolean {
  const trimmed = text.trim();
  if (harmlessTexts.includes(trimmed)) return true;
  return trimmed.length <= maxSettingLength && placeholderPattern.test(unquote(trimmed).replace(variablePattern, ""));
}

export const maxSettingLength = 500;

const switchPattern =
  /^(?:true|false|yes|no|on|off|none|auto|(?:en|dis)abled?|required|optional|always|never|basic|bearer|ldap|oidc|saml|oauth2?|jwt|m?tls|anonymous)$/i;

/** A quantity or a duration with its unit: `512Mi`, `1h30m`, `30 days`, `PT15M`. */
const measurePattern =
  /^(?:\d{1,6}(?:\.\d{1,3})?(?: ?(?:[kKMGT]i?[Bb]?|%|[nuµm]?s|[mhdwy]|(?:sec|second|min|minute|hour|day|week)s?))){1,3}$|^PT?(?:\d{1,4}[DHMS]T?){1,4}$/;

const timePattern = /^\d{4}-\d\d-\d\dT[\d:.]{8,18}(?:Z|[+-]\d\d:\d\d)$/;

export function isSettingValue(secrecy: Secrecy, text: string): boolean {
  if (!suggestsSecret(secrecy) || isHarmless(text)) return true;
  const value = unquote(text.trim());
  if (secrecy === "user") return !userWithPasswordPattern.test(value) || hostPattern.test(value);
  if (isPublicForm(value)) return true;
  if (secrecy === "password" || value.length > maxSettingLength) return false;
  if (numberPattern.test(value)) return isAmount(value, namesSecret(secrecy) ? 3 : 5);
  if (isSwitchOrNumber(value) || timePattern.test(value) || isAddress(value)) return true;
  if (namesSecret(secrecy) || loginPattern.test(value) || !isReadable(value)) return false;
  return secrecy === "related" || structurePattern.test(value);
}

const numberPattern = /^-?\d+(?:\.\d+)?$/;

/** Whether a text is a switch, a quantity, or a number that is too short or too round for a PIN. */
export function isSwitchOrNumber(text: string): boolean {
  return switchPattern.test(text) || measurePattern.test(text) || (numberPattern.test(text) && isAmount(text, 5));
}

/** Kubernetes and AWS have colons in the names of users, and a container runs as `UID:GID`. */
const userWithPasswordPattern =
  /^(?!system:|arn:|\d{1,10}:\d{1,10}$)[\w.@+\\-]{1,100}:(?!\/\/|\$\{?[A-Z_]{1,99}\}?$|\{\{)\S/;

/** A flag, a list, a path or an assignment. Words without such a structure may be a password that a person chose. */
const structurePattern = /^--|[,/=]/;

/** A scheme of HTTP with its credential, or `user:password`. */
const loginPattern = /^(?:Bearer|Basic|Token) \S|^[\w.@-]{1,100}:(?![/ ]|\d{2,5}\b|$)/;

/** A long number is an amount only if it is round, since it may be a PIN. */
function isAmount(text: string, maxDigits: number): boolean {
  const [digits = ""] = text.replace("-", "").split(".");
  const steps = digits.length <= 4 ? [100, 256] : [1_000, 1_024, 3_600];
  const isRound = /^[1-9]/.test(digits) && steps.some((step) => Number(digits) % step === 0);
  return text.length <= 12 && (digits.length <= maxDigits || isRound);
}

const urlPattern = /^(?:[a-z][a-z\d+:]{1,20}:\/\/[\w.${}()-]{0,253}(?::\d{1,5})?|unix:)(\/[\w./${}()-]*)?$/;
const hostPattern = /^(?:localhost|\d{1,3}(?:\.\d{1,3}){3}|[a-z\d-]{1,63}(?:\.[a-z\d-]{1,63}){2,9}(?=:))(?::\d{1,5})?$/;
const pathPattern =
  /^(?:\.{0,2}|[a-z.\d-]{1,200}\.(?:io|com|org|dev|sh))\/[\w./-]+$|^[\w./-]+\.(?:pem|crt|key|pub|jks|p12|json|ya?ml|conf|txt|properties)$/;

/** A uid names a tenant before the endpoint of a sign-in protocol. Elsewhere it may be the credential of a webhook. */
const tenantPattern = /^\/[\da-f]{8}-[\da-f-]{27}(?=\/(?:oauth2?|saml2?|v2\.0|discovery)\b)/;

/** A URL, a host or a file, without a login or a query. The path of a webhook is its credential, so it must be readable. */
function isAddress(text: string): boolean {
  const url = urlPattern.exec(text);
  if (url !== null) return isReadable(url[1]?.replace(tenantPattern, "") ?? "");
  return hostPattern.test(text) || (pathPattern.test(text) && isReadable(text));
}

/** Algorithms, protocols and versions, whose digits are no sign of a password. */
const termPattern =
  /\b(?:(?:rsa|aes|sha|md|ed|[ehpr]s|[px]|pkcs|pbkdf|argon|oauth|saml|base|utf|https?|ipv|tlsv?|auth)-?\d{1,5}(?:id)?|v\d{1,3}(?:(?:alpha|beta)\d)?)\b|:\d{2,5}\b/gi;

/** Whether a text consists of words and small numbers, as names and lists of them do and generated secrets do not. */
export function isReadable(text: string): boolean {
  if (text.length > maxSettingLength) return false;
  const parts = text
    .replace(variablePattern, " ")
    .replaceAll("_", " ")
    .replace(termPattern, " ")
    .split(/[\s.,:;/=@*|?&"'()[\]{}<>-]+/);
  return parts.every((part) => /^[a-z\d]{0,3}$/i.test(part) || measurePattern.test(part) || isWords(part));
}

/** Whether letters can be spoken, as one word or as several in camel case. */
function isWords(part: string): boolean {
  if (!/^[a-z]+$/i.test(part)) return false;
  const words = part.split(/(?<=[a-z])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])/);
  const isWord = (word: string): boolean =>
    word.length < 8 ||
    (word.length <= 18 && word.replace(/[^aeiouy]/gi, "").length * 5 >= word.length && !/[^aeiouy]{6}/i.test(word));
  return (words.length === 1 || part.length >= words.length * 3.5) && words.every(isWord);
}

export function unquote(text: string): string {
  return /^["']/.test(text) && text.length > 1 && text.endsWith(text.charAt(0)) ? text.slice(1, -1) : text;
}

/** Whether a text is too short or too ordinary to be hidden wherever it occurs: `admin`, `production`, `5432`. */
export function isPlainText(text: string): boolean {
  if (text.length < minDistinctLength) return true;
  if (/^\d+$/.test(text)) return text.length < minNumberLength;
  const isWord = text.length < minWordLength && /^(?:[A-Z]?[a-z ._/-]+|[A-Z_]+)$/.test(text);
  return isWord || /^v?\d{1,5}(?:\.\d{1,5}){1,3}$|^\d{1,5}[A-Za-z]{1,2}$/.test(text) || isHarmless(text);
}

/** Shorter values are not searched for, since they match other text by chance. */
export const minSecretLength = 4;

/** A text of fewer characters matches others by chance. */
const minDistinctLength = 6;
const minNumberLength = 8;
const minWordLength = 12;
