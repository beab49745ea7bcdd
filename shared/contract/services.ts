export type ServiceRoutes = {};
