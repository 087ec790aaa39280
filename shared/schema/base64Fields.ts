/**
 * The base64 fields of built-in kinds. The API server accepts line breaks in them and strips them; custom kinds allow none.
 * Counterpart in Go: fields of type `[]byte`, which the OpenAPI documents call `format: byte`.
 */

/** Whether a field of a named type holds bytes, or is a map of such. */
export function isBase64(named: string | undefined, field: string): boolean {
  if (named === undefined || !names.has(field)) return false;
  return fields.has(`${named.replace(/^io\.k8s\./, "").replace(/\.v\d+(?:(?:alpha|beta)\d+)?\./, ".")} ${field}`);
}

const fields: ReadonlySet<string> = new Set([
  "api.core.ConfigMap binaryData",
  "api.core.Secret data",
  "api.admissionregistration.WebhookClientConfig caBundle",
  "api.certificates.CertificateSigningRequestSpec request",
  "api.certificates.CertificateSigningRequestStatus certificate",
  "api.certificates.PodCertificateRequestSpec stubPKCS10Request",
  "apiextensions-apiserver.pkg.apis.apiextensions.WebhookClientConfig caBundle",
  "kube-aggregator.pkg.apis.apiregistration.APIServiceSpec caBundle",
]);

/** Field names alone, to rule out most fields quickly. */
const names: ReadonlySet<string> = new Set([...fields].map((field) => field.slice(field.indexOf(" ") + 1)));
