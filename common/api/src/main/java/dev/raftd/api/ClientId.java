package dev.raftd.api;

/// Who sent a request. Clients choose both texts, so they must be escaped wherever they are shown.
///
/// @param name  the user or the certificate's common name; without one, the address without its port
/// @param agent the user agent; empty if the client sent none
public record ClientId(String name, String agent) {}
