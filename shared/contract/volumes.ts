export type VolumeRoutes = {};
