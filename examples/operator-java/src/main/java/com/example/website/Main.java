package com.example.website;

import io.javaoperatorsdk.operator.Operator;

/** The program of the operator. */
public final class Main {

  private Main() {}

  /** Runs the operator on the cluster of its kubeconfig, or on that of its pod. */
  public static void main(String[] args) {
    var operator = new Operator();
    operator.register(new WebsiteReconciler());
    operator.start();
  }
}
