/**
 * The base64 fields of built-in kinds. The API server accepts line breaks in them and strips them; custom kinds allow
 * none. Counterpart in Go: fields of type `[]byte`, which the OpenAPI documents call `format: byte`.
 */

/** Whether a field of a named type holds base64 bytes, or a map of base64 values. */
export function isBase64SchemaField(typeName: string | undefined, field: string): boolean {
  if (typeName === undefined || !base64FieldNames.has(field)) return false;
  return base64FieldsWithType.has(
    `${typeName.replace(/^io\.k8s\./, "").replace(/\.v\d+(?:(?:alpha|beta)\d+)?\./, ".")} ${field}`,
  );
}

export function hasBase64Fields(typeName: string | undefined): boolean {
  return [...base64FieldNames].some((field) => isBase64SchemaField(typeName, field));
}

const base64FieldsWithType: ReadonlySet<string> = new Set([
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
const base64FieldNames: ReadonlySet<string> = new Set(
  [...base64FieldsWithType].map((field) => field.slice(field.indexOf(" ") + 1)),
);
