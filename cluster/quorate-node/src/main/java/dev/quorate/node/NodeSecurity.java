package dev.quorate.node;

import dev.quorate.internal.node.identity.ClusterSecurity;
import dev.quorate.transport.JoinToken;
import dev.quorate.types.Bytes;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Keys, authorities and join tokens of the cluster. Thread-safe; each method waits for group 0,
/// and throws a [SecurityRefused] if it has no effect.
public final class NodeSecurity {
    private final ClusterSecurity security;

    NodeSecurity(ClusterSecurity security) {
        this.security = security;
    }

    /// Renews this node's certificate now.
    public void renew() {
        var _ = security.renew();
    }

    /// Replaces this node's key, without interrupting its links. Returns after some seconds, when
    /// the old key is no longer pinned. All nodes must run.
    public void rotateKey() {
        var _ = security.rotateKey();
    }

    /// Starts to replace the authority: from now on the next one is trusted as well, and every node
    /// gets a new certificate from it.
    ///
    /// @param brought a directory with `ca.key` and `ca.pem`; null to create a new authority
    /// @return SHA-256 of the staged root
    public Bytes stageAuthority(@Nullable Path brought) {
        return security.stageAuthority(brought);
    }

    /// Ends the trust in the old authority, once every node has a certificate of the new one.
    public void finalizeAuthority() {
        security.finalizeAuthority();
    }

    /// Cancels the change of authority; nodes return to the old one.
    public void abandonAuthority() {
        security.abandonAuthority();
    }

    /// Creates a join token. Its secret is not stored and cannot be shown again.
    public JoinToken createToken(Duration lasts) {
        return security.createToken(lasts);
    }

    /// Revokes a join token. A node that has presented it but has not connected yet is refused.
    ///
    /// @param id the first hexadecimal digits of the token's hash, enough to be unique
    public void revokeToken(String id) {
        security.revokeToken(id);
    }
}
