package dev.quorate.tables.graph;

/// The vertex programs that every node has.
enum StandardProgram implements VertexProgram {
    /// Its parameter is the damping. With seeds, walks restart only at these.
    PAGE_RANK {
        @Override
        public Combiner combiner() {
            return Combiner.SUM;
        }

        @Override
        public double initial(boolean isSeed, Context context) {
            return 1 / (double) context.vertices();
        }

        @Override
        public double message(double rank, int outDegree, double weight) {
            return rank / outDegree;
        }

        @Override
        public double update(double rank, double messages, boolean isSeed, Context context) {
            double damping = context.parameters().getFirst();
            double restart =
                    context.seeds() == 0
                            ? 1 / (double) context.vertices()
                            : isSeed ? 1.0 / context.seeds() : 0;
            return (1 - damping) * restart + damping * (messages + context.total() * restart);
        }

        // The rank of vertices without edges restarts, too.
        @Override
        public double share(double rank, int outDegree) {
            return outDegree == 0 ? rank : 0;
        }
    },
    /// The least sum of weights from a seed.
    SHORTEST_PATHS {
        @Override
        public Combiner combiner() {
            return Combiner.MIN;
        }

        @Override
        public double initial(boolean isSeed, Context context) {
            return isSeed ? 0 : Double.POSITIVE_INFINITY;
        }

        @Override
        public double message(double distance, int outDegree, double weight) {
            return distance + weight;
        }

        @Override
        public double update(double distance, double messages, boolean isSeed, Context context) {
            return Math.min(distance, messages);
        }
    }
}
