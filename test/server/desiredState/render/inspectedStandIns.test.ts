/** Which uses of a looked-up Secret rule out stand-ins for its values. */
import { expect, test } from "vitest";
import { findCopiedLookups } from "../../../../server/desiredState/render/helm/inspectedStandIns.ts";

const call = '(lookup "v1" "Secret" .Release.Namespace "login")';

function isInspected(text: string): boolean {
  const template = text.includes("lookup") ? text : `{{ $old := ${call} }}${text}`;
  const templates = new Map([["templates/a.yaml", { file: "a.yaml", content: Buffer.from(template) }]]);
  return !findCopiedLookups(templates).has(`${template.indexOf("lookup")} templates/a.yaml`);
}

test.each([
  '{{ if hasKey $old.data "word" }}{{ index $old.data "word" | b64dec | quote }}{{ end }}',
  '{{ if and $old (eq .Values.mode "keep") }}{{ $old.data.word }}{{ end }}',
  '{{ if ne $old.data.word "" }}a{{ end }}',
  '{{ if eq $old.metadata.labels.app "web" }}a{{ end }}',
  '{{ range $key, $value := $old.data }}{{ if eq $key "a" }}{{ $value }}{{ end }}{{ end }}',
  '{{ with $old }}a{{ else }}{{ eq .mode "a" }}{{ end }}',
  '{{ define "a" }}{{ get .data .key }}{{ end }}{{ include "a" (dict "data" $old.data "key" "word") }}',
  `{{ define "a" }}a: {{ ${call}.data.word }}{{ end }}{{ include "a" . | fromYaml | toYaml | sha256sum }}`,
  "{{ $old.data.word | sha256sum | trunc 8 }}",
  "{{ $word := $old.data.word }}{{ if not $word }}{{ $word = randAscii 9 }}{{ $word = substr 0 5 $word }}{{ end }}",
  `{{ define "a" }}{{ ${call}.data.word }}{{ end }}{{ define "unused" }}{{ include "a" . | trim }}{{ end }}{{ include "a" . }}`,
])("only copies: %s", (text) => expect(isInspected(text)).toBe(false));

test.each([
  "{{ if eq ($old.data.word | b64dec) .Values.word }}a{{ end }}",
  '{{ $hash := sha256sum $old.data.word }}{{ if $hash | hasPrefix "a" }}a{{ end }}',
  "{{ if lt (len $old.data.word) 12 }}a{{ end }}",
  "{{ ($old.data.config | b64dec | fromJson).user }}",
  "{{ buildCustomCert $old.data.crt $old.data.key }}",
  '{{ with $old.data }}{{ if $.Values.a }}{{ contains "a" .word }}{{ end }}{{ end }}',
  '{{ eq $old.metadata.annotations.version "1" }}',
  '{{ $all := dict }}{{ $_ := set $all "a" $old.data.word }}{{ atoi $all.a }}',
  '{{ atoi .Values.kept }}{{ $_ := set .Values "kept" $old.data.word }}',
  '{{ define "a" }}{{ eq .word "a" }}{{ end }}{{ include "a" $old.data }}',
  `{{ define "a" }}{{ ${call}.data.word }}{{ end }}{{ eq (include "a" .) "a" }}`,
  "{{ $old.data.word | b64dec | trunc 63 }}",
  "{{ $old.data.word | b64dec | trim }}",
  '{{ $old.data.word | b64dec | replace "@" "%40" }}',
  "{{ $word := $old.data.word }}{{ if not $word }}{{ $word = randAscii 9 }}{{ end }}{{ substr 0 5 $word }}",
])("inspects: %s", (text) => expect(isInspected(text)).toBe(true));
