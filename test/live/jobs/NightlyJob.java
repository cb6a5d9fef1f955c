import java.util.Arrays;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;

/** A batch job that fails on its second record, and quotes that record in its error. */
public class NightlyJob {
  public static void main(String[] args) throws Exception {
    JavaSparkContext context = new JavaSparkContext(new SparkConf());
    context.parallelize(Arrays.asList("1", "ann@example.com"), 1).map(Integer::parseInt).count();
    context.stop();
  }
}
