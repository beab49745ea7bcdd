export type AccessRoutes = {};
