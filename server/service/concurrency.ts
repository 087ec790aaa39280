/**
 * How many units are rendered or planned at once. It is far above the core count, because concurrent units share runs of kustomize and
 * LIST requests.
 */
export const maxUnitsAtOnce = 48;
