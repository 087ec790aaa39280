/** A real connection from the cluster module for a kubeconfig file. */

import { createKubeconfigResolver } from "../../server/io/cluster/config/kubeconfig.ts";
import { type ApiServerConnection, createApiServerConnection } from "../../server/io/cluster/connection.ts";
import type { ValueOrErrorMessage as Or, RequestLimits } from "../../server/io/cluster/model.ts";
import type { SignInHost } from "../../server/io/cluster/ports.ts";
import { resolveEndpoint } from "../../server/io/cluster/transport/endpoint.ts";
import { patientLimits } from "./patientLimits.ts";

export function connectTo(
  kubeconfig: string,
  options: {
    readonly limits?: Partial<RequestLimits>;
    readonly env?: Readonly<Record<string, string | undefined>>;
    readonly signInHost?: SignInHost;
  } = {},
): Or<ApiServerConnection> {
  const { limits: changed = {}, env = process.env } = options;
  const limits = { ...patientLimits, ...changed };
  const target = createKubeconfigResolver({ env, serviceAccount: "/none" }).resolve({
    kubeconfig,
    context: undefined,
    namespace: undefined,
  });
  if ("problem" in target) return target;
  const endpoint = resolveEndpoint(target.value, env, limits, options.signInHost);
  return "problem" in endpoint ? endpoint : { value: createApiServerConnection(endpoint.value, limits) };
}
