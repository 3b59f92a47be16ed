package dev.quorate.internal.transport;

import dev.quorate.internal.transport.tls.Certificates;
import dev.quorate.internal.types.Checksums;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// Request to an enrolment server.
public sealed interface EnrolmentRequest {
    /// The cluster that the sender wants to reach.
    ClusterId cluster();

    /// A new node presents a join token and requests its first certificate. Needs no client
    /// certificate.
    ///
    /// @param secret secret of the token
    /// @param request proves that the sender holds the private key
    record Present(
            ClusterId cluster, Bytes secret, CertificateRequest request, Announcement announcement)
            implements EnrolmentRequest {
        /// Contains everything but the secret.
        @Override
        public String toString() {
            return "Present["
                    + Certificates.brief(Checksums.sha256(secret))
                    + ", "
                    + announcement
                    + "]";
        }
    }

    /// A node requests its next certificate. Needs no client certificate: the request is signed
    /// with the node's pinned key, which also works after its certificate has expired. A copied
    /// request is useless without the private key.
    record Renew(ClusterId cluster, NodeId node, CertificateRequest request)
            implements EnrolmentRequest {}

    /// A node that issues certificates requests the key of an authority. Needs a client
    /// certificate.
    ///
    /// @param rootSha256 identifies the authority
    record FetchIssuer(ClusterId cluster, Bytes rootSha256) implements EnrolmentRequest {}

    /// Addresses, labels and versions of a new node.
    ///
    /// @param links `host:port` for peers
    /// @param client `host:port` for clients; may be empty
    /// @param addresses further addresses by purpose
    /// @param labels properties for placement, such as `zone`
    /// @param wireMin lowest cluster version that its build supports
    /// @param wireMax highest cluster version that its build supports
    record Announcement(
            String links,
            String client,
            SortedMap<String, String> addresses,
            SortedMap<String, String> labels,
            int wireMin,
            int wireMax) {
        /// Largest number of entries per map.
        public static final int ENTRIES_MAX = 64;

        /// Largest number of characters per text.
        public static final int TEXT_LENGTH_MAX = 256;

        public Announcement {
            requireShort(links);
            requireShort(client);
            addresses = checked(addresses);
            labels = checked(labels);
            if (wireMin < 1 || wireMax < wireMin || wireMax > 0xffff) {
                throw new IllegalArgumentException(
                        "invalid range of cluster versions: " + wireMin + " to " + wireMax);
            }
        }

        private static SortedMap<String, String> checked(SortedMap<String, String> map) {
            if (map.size() > ENTRIES_MAX) {
                throw new IllegalArgumentException("too many labels or addresses");
            }
            map.forEach((key, value) -> {
                requireShort(key);
                requireShort(value);
            });
            return Collections.unmodifiableSortedMap(new TreeMap<>(map));
        }

        private static void requireShort(String text) {
            if (text.length() > TEXT_LENGTH_MAX) {
                throw new IllegalArgumentException("a text is longer than " + TEXT_LENGTH_MAX);
            }
        }
    }
}
