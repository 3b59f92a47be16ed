package dev.quorate.metadata;

import dev.quorate.metadata.JoinTokenState.Lifecycle;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// All join tokens in group 0. The table is the same on every node, so that any node can check a
/// token that another one issued.
///
/// @param tokens in the order in which they were registered
public record TokenStateMirror(List<JoinTokenState> tokens) {
    /// No tokens.
    public static final TokenStateMirror EMPTY = new TokenStateMirror(List.of());

    /// Maximum number of tokens; new ones replace those that were used, withdrawn or expired the
    /// longest time ago.
    public static final int TOKENS_MAX = 1024;

    public TokenStateMirror {
        tokens = List.copyOf(tokens);
        if (tokens.size() > TOKENS_MAX) {
            throw new IllegalArgumentException("too many tokens: " + tokens.size());
        }
        Set<Bytes> hashes = new HashSet<>();
        for (JoinTokenState token : tokens) {
            if (!hashes.add(token.hash())) {
                throw new IllegalArgumentException("a token is listed twice");
            }
        }
    }

    /// The token; null if it was never registered or has been dropped.
    public @Nullable JoinTokenState token(Bytes hash) {
        for (JoinTokenState token : tokens) {
            if (token.hash().equals(hash)) {
                return token;
            }
        }
        return null;
    }

    /// Whether the node has presented a token and not arrived yet.
    public boolean isAwaited(NodeId node) {
        for (JoinTokenState token : tokens) {
            JoinTokenState.Presenter presenter = token.presenter();
            if (presenter != null && !token.isSpent() && presenter.node().equals(node)) {
                return true;
            }
        }
        return false;
    }

    /// The token that is bound to the key; null for none.
    public @Nullable JoinTokenState boundTo(Bytes spkiSha256) {
        for (JoinTokenState token : tokens) {
            if (token.isBoundTo(spkiSha256)) {
                return token;
            }
        }
        return null;
    }

    /// The key for which a token has reserved the node id; empty for none.
    public Bytes keyReserving(NodeId node) {
        for (JoinTokenState token : tokens) {
            JoinTokenState.Presenter presenter = token.presenter();
            if (presenter != null && presenter.node().equals(node)) {
                return presenter.spkiSha256();
            }
        }
        return Bytes.EMPTY;
    }

    /// A copy with the token replaced or added.
    public TokenStateMirror with(JoinTokenState token) {
        List<JoinTokenState> next = new ArrayList<>(tokens);
        for (int i = 0; i < next.size(); i++) {
            if (next.get(i).hash().equals(token.hash())) {
                next.set(i, token);
                return new TokenStateMirror(next);
            }
        }
        next.add(token);
        return new TokenStateMirror(next);
    }

    /// A copy with room for one more token; null if all are still in use.
    public @Nullable TokenStateMirror withRoom(long stampMicros) {
        if (tokens.size() < TOKENS_MAX) {
            return this;
        }
        JoinTokenState oldest = null;
        for (JoinTokenState token : tokens) {
            boolean over = token.lifecycle() == Lifecycle.ISSUED && token.isExpired(stampMicros);
            boolean first = oldest == null || token.lastIndex() < oldest.lastIndex();
            if ((token.isSpent() || over) && first) {
                oldest = token;
            }
        }
        if (oldest == null) {
            return null;
        }
        List<JoinTokenState> next = new ArrayList<>(tokens);
        next.remove(oldest);
        return new TokenStateMirror(next);
    }
}
