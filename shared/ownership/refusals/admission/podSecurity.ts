/**
 * The Pod Security Standards, as the label of a Namespace enforces them. Counterpart in Go:
 * k8s.io/pod-security-admission/policy.
 */
import { fromPlainJson, isMap, listAt, stringAt, type Value, valueAt } from "../../../fieldpath/value.ts";
import { formatList } from "../../../util/text.ts";
import {
  getPodField,
  listContainers,
  type PodField,
  type PodPolicies,
  type PodViolation,
  selectPodFields,
} from "../../model/admission.ts";
import { formatShortValue } from "../../wording/words.ts";

export const enforceLabel = "pod-security.kubernetes.io/enforce";

interface Standard {
  readonly isRestricted: boolean;
  /** The Kubernetes minor version of the standard. */
  readonly minor: number;
  readonly spec: Value | undefined;
}

/**
 * One Pod Security check, as a tuple: whether the field is on the pod or on its containers, the field's path, a
 * predicate for allowed values, and the value to recommend if removing the field is not enough.
 */
type FieldCheck = readonly [
  "pod" | "container" | "both",
  string,
  (value: Value, standard: Standard) => boolean,
  string?,
];

const baselineCapabilities =
  "AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL MKNOD NET_BIND_SERVICE SETFCAP SETGID SETPCAP SETUID SYS_CHROOT".split(
    " ",
  );
const restrictedVolumeTypes =
  "configMap csi downwardAPI emptyDir ephemeral image persistentVolumeClaim projected secret".split(" ");
const safeSysctlsByMinor: readonly (readonly [number, RegExp])[] = [
  [
    0,
    /^(?:kernel\.shm_rmid_forced|net\.ipv4\.(?:ip_local_port_range|tcp_syncookies|ping_group_range|ip_unprivileged_port_start))$/,
  ],
  [27, /^net\.ipv4\.ip_local_reserved_ports$/],
  [29, /^net\.ipv4\.tcp_(?:fin_timeout|keepalive_(?:time|intvl|probes))$/],
  [32, /^net\.ipv4\.tcp_[rw]mem$/],
  [37, /^net\.ipv4\.tcp_(?:slow_start_after_idle|notsent_lowat)$/],
];
const handlers = ["livenessProbe", "readinessProbe", "startupProbe", "lifecycle.postStart", "lifecycle.preStop"];

const isUnset = (value: Value): boolean => !value;
const isConfined = (value: Value): boolean => value === "RuntimeDefault" || value === "Localhost";
const hasUserNamespace = ({ minor, spec }: Standard): boolean => minor >= 35 && valueAt(spec, "hostUsers") === false;
const mustBeNonRoot = (standard: Standard): boolean => standard.isRestricted && !hasUserNamespace(standard);
/**
 * Whether a Linux-only check of the restricted level, introduced in minor version `since`, applies to the pod. From
 * 1.25, Windows pods are exempt from such checks.
 */
const restrictsLinux = ({ isRestricted, minor, spec }: Standard, since: number): boolean =>
  isRestricted && minor >= since && !(minor >= 25 && valueAt(spec, "os", "name") === "windows");

const fieldChecks: readonly FieldCheck[] = [
  ...["hostNetwork", "hostPID", "hostIPC"].map((name): FieldCheck => ["pod", name, isUnset]),
  [
    "pod",
    "securityContext.sysctls.name",
    (name, { minor }) => safeSysctlsByMinor.some(([since, safe]) => minor >= since && safe.test(`${name}`)),
  ],
  ["container", "securityContext.privileged", isUnset],
  ["container", "ports.hostPort", isUnset],
  [
    "container",
    "securityContext.capabilities.add",
    // From 1.22, the restricted level's capabilities check replaces the baseline level's. Windows pods that are exempt
    // from the restricted check therefore get neither check.
    (name, standard) =>
      standard.isRestricted && standard.minor >= 22
        ? name === "NET_BIND_SERVICE" || !restrictsLinux(standard, 22)
        : baselineCapabilities.includes(`${name}`),
  ],
  [
    "container",
    "securityContext.procMount",
    (type, standard) => type === "Default" || (hasUserNamespace(standard) && !standard.isRestricted),
  ],
  [
    "container",
    "securityContext.allowPrivilegeEscalation",
    (value, standard) => !value || !restrictsLinux(standard, 8),
    "false",
  ],
  ...handlers.flatMap((handler) =>
    ["httpGet", "tcpSocket"].map(
      (action): FieldCheck => ["container", `${handler}.${action}.host`, (host, { minor }) => !host || minor < 34],
    ),
  ),
  ["both", "securityContext.windowsOptions.hostProcess", isUnset],
  ["both", "securityContext.appArmorProfile.type", isConfined, "RuntimeDefault"],
  [
    "both",
    "securityContext.seccompProfile.type",
    (type, { minor }) => isConfined(type) || minor < 19,
    "RuntimeDefault",
  ],
  ["both", "securityContext.seLinuxOptions.user", isUnset],
  ["both", "securityContext.seLinuxOptions.role", isUnset],
  [
    "both",
    "securityContext.seLinuxOptions.type",
    (type, { minor }) =>
      /^(?:container_(?:init_|kvm_)?t)?$/.test(`${type}`) || (minor >= 31 && type === "container_engine_t"),
  ],
  ["both", "securityContext.runAsNonRoot", (value, standard) => value !== false || !mustBeNonRoot(standard), "true"],
  [
    "both",
    "securityContext.runAsUser",
    (id, standard) => id !== 0 || standard.minor < 23 || !mustBeNonRoot(standard),
    "another user",
  ],
];

/** The first release that enforces the standards by default. */
const oldestServerMinor = 23;

/**
 * A quick test that needs no parsing: whether a manifest's text mentions any field that can make
 * `dependsOnServerVersion` true.
 */
export function mayDependOnServerVersion(text: string): boolean {
  return /\b(?:hostUsers|sysctls|seLinuxOptions|host|windows)\b/.test(text);
}

/** Whether servers of different versions may judge the pod differently. Only then is the version worth a request. */
export function dependsOnServerVersion(template: PodField): boolean {
  return ["baseline", "restricted"].some((level) => {
    const namespace = fromPlainJson({ kind: "Namespace", metadata: { labels: { [enforceLabel]: level } } });
    const listReasons = (serverMinor: number | undefined): readonly string[] =>
      findSecurityViolations(template, namespace, { namespace: "", serverMinor }).map(({ reason }) => reason);
    return listReasons(oldestServerMinor).join() !== listReasons(undefined).join();
  });
}

/**
 * Lists a pod template's violations of the Namespace's Pod Security level: forbidden settings, and required ones that a
 * container lacks.
 */
export function findSecurityViolations(
  template: PodField,
  namespace: Value,
  { namespace: name, serverMinor = Number.POSITIVE_INFINITY }: Pick<PodPolicies, "namespace" | "serverMinor">,
): readonly PodViolation[] {
  const level = stringAt(namespace, "metadata", "labels", enforceLabel);
  if (stringAt(namespace, "kind") !== "Namespace" || (level !== "baseline" && level !== "restricted")) return [];
  const [, minor = Number.POSITIVE_INFINITY] =
    /^v1\.(\d+)$/.exec(stringAt(namespace, "metadata", "labels", `${enforceLabel}-version`) ?? "") ?? [];
  const spec = getPodField(template, "spec");
  // A server knows no later standard than that of its own version, which is also what "latest" means.
  const standard = {
    isRestricted: level === "restricted",
    minor: Math.min(Number(minor), serverMinor),
    spec: spec.value,
  };
  const subject = `namespace ${name} has ${enforceLabel}=${level}, which`;
  const forbid = ({ path }: PodField, what: string, replacement?: string): PodViolation => ({
    path,
    policy: namespace,
    reason: `${subject} forbids ${what}`,
    advice: `${replacement === undefined ? "Remove it" : `Set it to ${replacement}`}, or use a namespace that allows it`,
  });
  const containers = listContainers(spec);
  const parentsByScope = { pod: [spec], container: containers, both: [spec, ...containers] };
  const forbiddenFields = fieldChecks.flatMap(([scope, selector, isAllowed, replacement]) =>
    parentsByScope[scope]
      .flatMap((parent) => selectPodFields(parent, selector))
      .filter(({ value = null }) => !isAllowed(value, standard))
      .map((one) =>
        forbid(one, `${selector.replace("securityContext.", "")}: ${formatShortValue(one.value ?? null)}`, replacement),
      ),
  );
  const forbiddenVolumes = selectPodFields(spec, "volumes").flatMap((volume) =>
    listSetKeys(volume.value)
      .filter((type) =>
        standard.isRestricted ? type !== "name" && !restrictedVolumeTypes.includes(type) : type === "hostPath",
      )
      .map((type) => forbid(getPodField(volume, type), `${type} volumes`)),
  );
  const annotations = getPodField(template, "metadata", "annotations");
  const forbiddenAnnotations = listSetKeys(annotations.value)
    .filter(
      (key) =>
        key.startsWith("container.apparmor.security.beta.kubernetes.io/") &&
        valueAt(annotations.value, key) === "unconfined",
    )
    .map((key) => forbid(getPodField(annotations, key), "the AppArmor profile unconfined", "runtime/default"));
  const forbiddenSeccompAnnotations = (standard.minor < 19 ? listSeccompAnnotationKeys(containers) : [])
    .map((key) => getPodField(annotations, key))
    .filter(({ value }) => typeof value === "string" && !/^(?:(?:runtime|docker)\/default$|localhost\/)/.test(value))
    .map((one) => forbid(one, `the seccomp profile ${formatShortValue(one.value ?? null)}`, "runtime/default"));
  // OpenShift annotates each Namespace, and its own admission fills in what the restricted level requires.
  const isCompleted = valueAt(namespace, "metadata", "annotations", "openshift.io/sa.scc.uid-range") !== undefined;
  const omissions = (isCompleted ? [] : containers).flatMap((container) => {
    const context = getPodField(container, "securityContext");
    const settings = listMissingSettings(context.value, standard);
    if (settings.length === 0) return [];
    const reason = `${subject} requires ${formatList(
      settings.map((setting) => setting.replace(/:.*/, "")),
      4,
    )}`;
    const advice = `In the securityContext of ${stringAt(container.value, "name")}, set ${formatList(settings, 4)}`;
    return { path: context.path, policy: namespace, reason, advice };
  });
  return [
    ...forbiddenFields,
    ...forbiddenVolumes,
    ...forbiddenAnnotations,
    ...forbiddenSeccompAnnotations,
    ...omissions,
  ];
}

/** Before 1.19, the standard judges seccomp by these annotations, and not by `seccompProfile`. */
function listSeccompAnnotationKeys(containers: readonly PodField[]): readonly string[] {
  const containerKeys = containers.map(
    ({ value }) => `container.seccomp.security.alpha.kubernetes.io/${stringAt(value, "name")}`,
  );
  return ["seccomp.security.alpha.kubernetes.io/pod", ...containerKeys];
}

function listSetKeys(map: Value | undefined): readonly string[] {
  return isMap(map) ? [...map.keys()].filter((key) => map.get(key) !== null) : [];
}

function listMissingSettings(context: Value | undefined, standard: Standard): readonly string[] {
  const isInherited = (...keys: readonly string[]): boolean =>
    valueAt(standard.spec, "securityContext", ...keys) != null;
  const lacks = (...keys: readonly string[]): boolean => valueAt(context, ...keys) == null && !isInherited(...keys);
  return [
    restrictsLinux(standard, 8) && lacks("allowPrivilegeEscalation") && "allowPrivilegeEscalation: false",
    restrictsLinux(standard, 22) &&
      !listAt(context, "capabilities", "drop").includes("ALL") &&
      "capabilities.drop: [ALL]",
    mustBeNonRoot(standard) && lacks("runAsNonRoot") && "runAsNonRoot: true",
    restrictsLinux(standard, 19) && lacks("seccompProfile") && "seccompProfile.type: RuntimeDefault",
  ].filter((setting) => setting !== false);
}
