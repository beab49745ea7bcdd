/** The routes of previews. */

import type {
  EnabledPreviews,
  OpenedPreview,
  PreviewReport,
  PreviewRequest,
  PreviewSettingsChange,
} from "../features/previews/api.ts";
import type { Done } from "./common.ts";

export interface PreviewRoutes {
  "GET /skep/v1/previews": { answer: readonly PreviewReport[] };
  "DELETE /skep/v1/previews/:id": {
    query: {
      /** With a preview's `ID`: removes only that one, and only if it has no service. */
      unused?: string;
    };
    answer: Done;
  };
  "POST /skep/v1/stacks/:id/previews": { body: PreviewRequest; answer: OpenedPreview };
  "POST /skep/v1/stacks/:id/preview-settings": {
    body: PreviewSettingsChange;
    answer: EnabledPreviews;
  };
  "DELETE /skep/v1/stacks/:id/preview-settings": { answer: Done };
}
