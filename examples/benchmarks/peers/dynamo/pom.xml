<project xmlns="http://maven.apache.org/POM/4.0.0"><modelVersion>4.0.0</modelVersion>
<parent><groupId>perf</groupId><artifactId>parent</artifactId><version>1</version></parent>
<artifactId>dynamo</artifactId>
<dependencies>
<dependency><groupId>perf</groupId><artifactId>common</artifactId><version>1</version><scope>provided</scope></dependency>
<dependency><groupId>io.dynamo</groupId><artifactId>dynamo-core</artifactId><version>0.1.0</version></dependency>
<dependency><groupId>io.dynamo</groupId><artifactId>dynamo-transport-grpc</artifactId><version>0.1.0</version></dependency>
<dependency><groupId>io.dynamo</groupId><artifactId>dynamo-storage-rocksdb</artifactId><version>0.1.0</version></dependency>
</dependencies>
</project>
