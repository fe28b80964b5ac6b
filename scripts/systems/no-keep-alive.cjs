// Wine 8 lacks the socket option TCP_KEEPALIVE, so every connection that asks for it fails, as those of npm do.
require('node:net').Socket.prototype.setKeepAlive = function () {
  return this;
};
