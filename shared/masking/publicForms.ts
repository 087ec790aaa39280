/** Finds what looks generated or has a secret's name, and is public by its form: a certificate, a public key, an ARN. */

import type { Range } from "../manifest/model.ts";
import { decodeUtf8 } from "../util/encoding.ts";
import { decodeBase64Bytes } from "../yaml/resolveScalar.ts";
import { findMatches, replaceRanges } from "./ranges.ts";

const publicPatterns: readonly RegExp[] = [
  // Only a whole block with nothing but base64 in it counts, so that a private key beside it is never taken along.
  /-----BEGIN ((?:TRUSTED |NEW )?CERTIFICATE(?: REQUEST)?|X509 CRL|(?:RSA |PGP )?PUBLIC KEY(?: BLOCK)?|(?:DH|EC) PARAMETERS)-----(?:\s{1,99}(?:Version|Comment): .{0,200}){0,5}[A-Za-z\d+/=\s\\]{1,65536}-----END \1-----(?:\\[rn]){0,2}/,
  // A line of authorized_keys or known_hosts, with the key's owner
  /\b(?:ssh-(?:rsa|dss|ed25519)|ecdsa-sha2-nistp\d{3}) AAAA[A-Za-z\d+/]{32,4096}={0,2}(?: [\w.-]{1,99}@[\w.-]{1,200})?/,
  // A recipient of age
  /\bage1[a-z\d]{58}\b/,
  /\barn:aws[a-z-]{0,10}:[a-z\d-]{1,50}:[a-z\d-]{0,30}:(?:\d{12}|aws)?:[\w.:/*!-]{1,2048}/,
];

const publicPattern = new RegExp(publicPatterns.map(({ source }) => source).join("|"), "g");

/** "-----BEGIN" in base64, as a kubeconfig has a certificate. */
const encodedPemPattern = /\bLS0tLS1CRUdJTi[A-Za-z\d+/]{2,65522}={0,2}/g;

export function findPublicForms(text: string): readonly Range[] {
  const isEncodedPublic = ({ start, end }: Range): boolean =>
    isPublicForm(decodeUtf8(decodeBase64Bytes(text.slice(start, end)) ?? []));
  return [...findMatches(text, publicPattern), ...findMatches(text, encodedPemPattern).filter(isEncodedPublic)].sort(
    (a, b) => a.start - b.start,
  );
}

/** Whether a text consists of such forms alone. */
export function isPublicForm(text: string): boolean {
  const ranges = findPublicForms(text);
  return ranges.length > 0 && !/[^\s,"']/.test(replaceRanges(text, ranges, () => ""));
}
