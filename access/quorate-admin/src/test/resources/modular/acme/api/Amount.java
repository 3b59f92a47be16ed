package acme.api;

/// A record of a package that is exported, but not open.
public record Amount(long pieces) {}
