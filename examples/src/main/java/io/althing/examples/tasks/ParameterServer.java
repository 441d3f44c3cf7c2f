package io.althing.examples.tasks;

import io.ray.api.ActorHandle;
import io.ray.api.ObjectRef;
import io.ray.api.Ray;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/// Fits a line to points by gradient descent. One actor keeps the weights, and each of the others
/// keeps a share of the points.
public final class ParameterServer {
    private static final int TRAINERS = 2;
    private static final int STEPS = 100;
    private static final double LEARNING_RATE = 0.2;

    private final double[] weights = new double[2];

    public double[] weights() {
        return weights.clone();
    }

    public double[] apply(double[] gradient) {
        for (int i = 0; i < weights.length; i++) {
            weights[i] -= LEARNING_RATE * gradient[i];
        }
        return weights();
    }

    /// An actor that holds a share of the points, which lie on the line `y = 3x + 2`.
    public static final class Trainer {
        private final double[] xs;

        public Trainer(Integer seed) {
            xs = new Random(seed).doubles(1_000, -1, 1).toArray();
        }

        /// Returns the gradient of half the mean squared error.
        public double[] gradient(double[] weights) {
            double[] gradient = new double[2];
            for (double x : xs) {
                double error = weights[0] * x + weights[1] - (3 * x + 2);
                gradient[0] += error * x / xs.length;
                gradient[1] += error / xs.length;
            }
            return gradient;
        }
    }

    public static void main(String[] arguments) {
        Ray.init();
        ActorHandle<ParameterServer> server = Ray.actor(ParameterServer::new).remote();
        List<ActorHandle<Trainer>> trainers = new ArrayList<>();
        for (int i = 0; i < TRAINERS; i++) {
            trainers.add(Ray.actor(Trainer::new, i).remote());
        }
        ObjectRef<double[]> weights = server.task(ParameterServer::weights).remote();
        for (int step = 0; step < STEPS; step++) {
            List<ObjectRef<double[]>> gradients = new ArrayList<>();
            for (ActorHandle<Trainer> trainer : trainers) {
                gradients.add(trainer.task(Trainer::gradient, weights).remote());
            }
            for (ObjectRef<double[]> gradient : gradients) {
                weights = server.task(ParameterServer::apply, gradient).remote();
            }
        }
        double[] line = weights.get();
        System.out.printf(Locale.ROOT, "y = %.2f x + %.2f%n", line[0], line[1]);
        Ray.shutdown();
    }
}
