package dev.raftd.ctl.client;

/// The body of `/health`, also with status 503.
record HealthBody(String health, String reason) {}
