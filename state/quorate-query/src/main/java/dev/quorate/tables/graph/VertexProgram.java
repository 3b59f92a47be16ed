package dev.quorate.tables.graph;

import java.util.List;

/// An algorithm in supersteps, with one number per vertex. In each step a vertex sends messages
/// along its edges, and gets the combination of those to it. Every node registers [Graph#roundOf]
/// of the same program.
public interface VertexProgram {
    /// How the messages to a vertex are combined, already on the sending node.
    enum Combiner {
        /// Added; every vertex sends in every step.
        SUM,
        /// The least one; only vertices that have changed send.
        MIN,
        /// The greatest one; only vertices that have changed send.
        MAX;

        /// The result of no messages.
        public double identity() {
            return this == SUM
                    ? 0
                    : this == MIN ? Double.POSITIVE_INFINITY : Double.NEGATIVE_INFINITY;
        }

        double combine(double left, double right) {
            return this == SUM
                    ? left + right
                    : this == MIN ? Math.min(left, right) : Math.max(left, right);
        }
    }

    /// What all vertices see in a step.
    ///
    /// @param seeds the number of the vertices that the caller has named
    /// @param total the sum of [VertexProgram#share] after the previous step
    record Context(long vertices, int seeds, List<Double> parameters, double total) {}

    /// Identifies the program on all nodes.
    String name();

    /// See [Combiner].
    Combiner combiner();

    /// The first value of a vertex.
    double initial(boolean isSeed, Context context);

    /// The message along one edge, whose weight is 1 in a graph without weights.
    double message(double value, int outDegree, double weight);

    /// The next value of a vertex.
    double update(double value, double messages, boolean isSeed, Context context);

    /// What a vertex adds to [Context#total].
    default double share(double value, int outDegree) {
        return 0;
    }
}
