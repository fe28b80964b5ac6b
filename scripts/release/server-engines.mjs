// The servers need the security fixes of these versions of Node. Only their separate tarballs declare them: an installation from git contains the
// manifests of the repository, and with `engine-strict`, npm would refuse it to an application that runs no server.

export const SERVERS = ['apps/broker', 'apps/namesrv'];
export const serverEngines = { node: '^20.20.2 || ^22.22.2 || >=24.14.1' };
