/** Renders secrets (without content) and configs. */
import type { Config, Secret } from "../../shared/domain/objects.ts";
import { renderMeta } from "../api/json.ts";

export function renderSecret(secret: Secret): object {
  const { Data: _never, ...spec } = secret.spec;
  return {
    ID: secret.id,
    ...renderMeta(secret.meta),
    Spec: { ...spec, Labels: spec.Labels ?? {} },
  };
}

export function renderConfig(config: Config): object {
  return {
    ID: config.id,
    ...renderMeta(config.meta),
    Spec: {
      ...config.spec,
      Labels: config.spec.Labels ?? {},
      Data: config.data.toBase64(),
    },
  };
}
