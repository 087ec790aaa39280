/** The errors that are caused by a second object: one that collides with the applied object, or one that is missing. */
import type { KnownApplyError } from "./knownError.ts";

const collision = {
  advice:
    "If this object replaces that one, delete that first: Helm and Flux create before they delete. Force does not help",
  ruleCodes: ["predecessor-collision"],
};
const missingTarget = {
  isSentence: true,
  advice: "Add it, or correct the reference",
  ruleCodes: ["broken-reference"],
} as const;

export const relatedObjectErrors: readonly KnownApplyError[] = [
  {
    pattern: /provided port is already allocated/g,
    fieldPathFormat: "validation",
    reason: "is taken by another Service",
    ...collision,
  },
  {
    pattern: /is already defined in ingress (?<holder>[\w./-]{0,316}\w)/g,
    isSentence: true,
    reason: "Ingress {holder} already has this host and path",
    ...collision,
  },
  {
    pattern: /is already managed by the (?:hpa|ScaledObject) '(?<holder>[\w.-]{1,253})'/g,
    isSentence: true,
    reason: "The workload already has the HPA {holder}",
    ...collision,
  },
  {
    pattern: /: (?<type>configmap|secret|serviceaccount|persistentvolumeclaim) "(?<target>[\w.-]{1,253})" not found/g,
    reason: "No pod starts, because the {type} {target} does not exist",
    ...missingTarget,
  },
  {
    pattern: /couldn't find key (?<key>[\w.-]{1,253}) in (?<type>ConfigMap|Secret) (?<target>[\w./-]{0,316}\w)/g,
    reason: "No pod starts, because {type} {target} lacks the key {key}",
    ...missingTarget,
  },
  {
    pattern: /references non-existent (?:secret|config) key: (?<key>[\w.-]{0,252}\w)/g,
    reason: "No pod starts, because the Secret or ConfigMap of a volume lacks the key {key}",
    ...missingTarget,
  },
  {
    pattern: /(?:\/scale\.|current scale: \w{1,63}\.)[\w.-]{1,253} "(?<target>[\w.-]{1,253})" not found/g,
    reason: "Nothing is scaled, because the workload {target} does not exist",
    ...missingTarget,
  },
  {
    pattern: /\.(?:source|helm)\.toolkit\.fluxcd\.io "(?<target>[\w.-]{1,253})" not found/g,
    reason: "Flux waits for {target}, which does not exist",
    ...missingTarget,
  },
  {
    pattern: /dependency '(?<target>[\w./-]{1,317})' not found/g,
    reason: "Flux waits for {target}, which does not exist",
    ...missingTarget,
  },
  {
    pattern:
      /(?:failed (?:pre|post)-\w{7}|(?:pre|post)-\w{7} hooks failed): .{0,300}?(?:timed out waiting|deadline exceeded)/g,
    isSentence: true,
    reason: "Helm gave up waiting for a hook",
    advice:
      "Look at the events of its pod. A hook cannot use a ConfigMap, Secret or ServiceAccount that the release creates after it",
    ruleCodes: ["broken-reference"],
  },
];
