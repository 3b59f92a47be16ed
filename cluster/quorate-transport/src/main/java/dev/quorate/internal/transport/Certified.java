package dev.quorate.internal.transport;

import dev.quorate.internal.transport.tls.Certificates;
import dev.quorate.internal.transport.tls.PemFile;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;

/// Certificates issued to a node that generated its own private key.
///
/// @param chain the node's certificate first
/// @param roots certificates that the node must trust
public record Certified(List<X509Certificate> chain, List<X509Certificate> roots) {
    public Certified {
        chain = List.copyOf(chain);
        roots = List.copyOf(roots);
    }

    /// The pin of the node's key.
    public Bytes spkiSha256() {
        return NodeIdentity.spkiSha256(chain.getFirst());
    }

    /// Writes `tls/node.pem` and `tls/ca.pem`, next to the node's `tls/node.key`.
    public void save(Path directory) throws IOException {
        Path tls = directory.resolve(NodeIdentity.DIRECTORY);
        PemFile.write(tls.resolve(NodeIdentity.CHAIN_FILE), Certificates.encode(chain));
        PemFile.write(tls.resolve(NodeIdentity.ROOTS_FILE), Certificates.encode(roots));
    }
}
