package dev.quorate.internal.client.core;

import java.util.List;

/// What a [ClientCore] is given at its start.
///
/// @param addresses of some nodes, or of a load balancer, as `host:port`
/// @param login the user and the password; empty for none
/// @param sessionMillis the lifetime of the session
public record ClientSettings(List<String> addresses, List<String> login, long sessionMillis) {
    /// Leaves out the password.
    @Override
    public String toString() {
        return "client of " + addresses;
    }
}
