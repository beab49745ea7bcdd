/** The headline of `skep status` without a problem, for clusters whose volumes have no backups. */
export const WELL_BUT_FOR_BACKUPS = /^(✔ All is well|! The .* no backup off .*) in cluster /m;
