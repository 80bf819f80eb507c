package dev.raftd.ctl.client;

/// The body of `/health`, also with status 503.
public record HealthBody(String health, String reason) {}
