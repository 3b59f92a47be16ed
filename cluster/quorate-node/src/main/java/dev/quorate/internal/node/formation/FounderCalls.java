package dev.quorate.internal.node.formation;

import dev.quorate.internal.enrolment.Inquiry;
import dev.quorate.internal.enrolment.InquiryReply;
import dev.quorate.internal.enrolment.MemberNotice;
import dev.quorate.internal.node.address.Addresses;
import dev.quorate.internal.transport.enrolment.SecretExchange;
import dev.quorate.node.config.QuorateConfig;
import org.jspecify.annotations.Nullable;

/// Calls other nodes by their names, with the cluster's secret. The calls block. Thread-safe.
final class FounderCalls {
    private final QuorateConfig config;
    private final SecretExchange.Credentials credentials;

    FounderCalls(QuorateConfig config) {
        this.config = config;
        credentials =
                new SecretExchange.Credentials(
                        config.formation().name(), config.formation().secretFile());
    }

    SecretExchange.Credentials credentials() {
        return credentials;
    }

    InquiryReply inquire(String node, Inquiry own) {
        return SecretExchange.inquire(enrolmentAddress(node), credentials, own);
    }

    @Nullable MemberNotice send(String node, MemberNotice own) {
        return SecretExchange.send(enrolmentAddress(node), credentials, own);
    }

    /// A node's enrolment port is as far from its links port as this node's own.
    String enrolmentAddress(String node) {
        int distance = port(config.links().enrol()) - port(config.links().listen());
        return node.substring(0, node.lastIndexOf(':') + 1) + (port(node) + distance);
    }

    private static int port(String address) {
        return Addresses.parse(address).getPort();
    }
}
